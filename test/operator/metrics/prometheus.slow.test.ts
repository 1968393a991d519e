import { group, multiPaxos, watch$ } from '@synod/core';
import { plugin, type RoleContext } from '@synod/core/multi-paxos';
import { METRICS } from '@synod/operator';
import { expect, test } from 'vitest';
import { called } from '../command.js';
import { counter, threeNodes } from '../nodes.js';

/** The samples of a page in Prometheus' text format, by name and labels. */
const samplesOf = (page: string): ReadonlyMap<string, number> =>
  new Map(
    page
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('#'))
      .map((line) => [line.slice(0, line.lastIndexOf(' ')), Number(line.slice(line.lastIndexOf(' ') + 1))]),
  );

test('a scrape has the metrics of each group, and the histograms add up', async () => {
  const { counters, node, url, leader } = await threeNodes();
  for (let i = 0; i < 9; i++) await node('a').of(counters).submit(1);
  await node('a')
    .of(counters)
    .query(undefined as never);
  const answer = await fetch(`${url('a')}/metrics`);
  expect(answer.headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/);
  const page = await answer.text();
  const samples = samplesOf(page);
  expect(samples.get('synod_commands_total{group="counters",outcome="done"}')).toBe(10);
  expect(samples.get('synod_reads_total{group="counters",outcome="done"}')).toBe(1);
  expect(samples.get('synod_group_has_leader{group="counters"}')).toBe(1);
  expect(samples.get('synod_group_leads{group="counters"}')).toBe(leader() === 'a' ? 1 : 0);
  expect(samples.get('synod_command_duration_seconds_count{group="counters"}')).toBe(10);
  expect(samples.get('synod_command_duration_seconds_bucket{group="counters",le="+Inf"}')).toBe(10);
  expect(samples.get('synod_command_duration_seconds_sum{group="counters"}')).toBeLessThan(10);
  const buckets = [...samples].filter(([name]) => name.startsWith('synod_command_duration_seconds_bucket')).map(([, value]) => value);
  expect(buckets).toEqual([...buckets].sort((a, b) => a - b));
  expect(samples.has('process_cpu_seconds_total')).toBe(true);
  for (const { name, type } of METRICS) expect(page).toContain(`# TYPE ${name} ${type}`);
  // A second scrape does not count the same commands twice.
  const again = samplesOf(await (await fetch(`${url('a')}/metrics`)).text());
  expect(again.get('synod_commands_total{group="counters",outcome="done"}')).toBe(10);
});

test('the metrics and synod why count the watches of a replica while they are open', async () => {
  const { counters, node, url } = await threeNodes();
  // A watch moves to another replica whenever a busy machine delays a response.
  const scrapeAll = async (): Promise<Record<string, number>> => {
    const pages = await Promise.all(['a', 'b', 'c'].map(async (id) => (await fetch(`${url(id)}/metrics`)).text()));
    return Object.fromEntries([...samplesOf(pages.join('\n'))].filter(([name]) => name.startsWith('synod_group_watch')));
  };
  const subscriptions = [1, 2, 2].map((query) => watch$(node('a').of(counters), query as never).subscribe());
  await expect.poll(scrapeAll).toEqual({
    'synod_group_watches{group="counters"}': 2,
    'synod_group_watching_clients{group="counters"}': 1,
    'synod_group_watch_bytes{group="counters"}': expect.toSatisfy((bytes: number) => bytes > 2000),
    'synod_group_watch_load_ratio{group="counters"}': expect.toSatisfy((load: number) => load < 1),
  });
  await expect
    .poll(async () => (await called('why', '--at', url('a'))).out)
    .toMatch(/Watches: \w serves 2 watched reads of group counters, with up to \d+% of a thread/);
  for (const subscription of subscriptions) subscription.unsubscribe();
  await expect.poll(scrapeAll).toEqual({});
});

test('a scrape has the metrics of a plug-in, and survives the invalid ones', async () => {
  const start = ({ context: { gauges, meter } }: RoleContext): void => {
    Object.assign(gauges, { votes: 3, 'lag of "a"': 0.5, isOpen: true, note: 'text', ratio: Number.NaN });
    meter?.count('reports', 7);
    meter?.count('negative', -1);
    meter?.count('unknown', Number.NaN);
    meter?.duration('wait', 250);
    meter?.size('report', 12);
  };
  const audited = group('audited', multiPaxos(), counter, plugin({ name: 'audit/1', roles: { acceptor: { start } } }));
  const { url } = await threeNodes({}, { besides: () => [audited] });
  const samples = [...samplesOf(await (await fetch(`${url('a')}/metrics`)).text())];
  const labels = 'group="audited",plugin="audit/1"';
  expect(Object.fromEntries(samples.filter(([name]) => /^synod_plugin_(?!\w+_bucket)/.test(name)))).toEqual({
    [`synod_plugin_value{${labels},role="acceptor",name="votes"}`]: 3,
    [`synod_plugin_value{${labels},role="acceptor",name="lag of \\"a\\""}`]: 0.5,
    [`synod_plugin_value{${labels},role="acceptor",name="isOpen"}`]: 1,
    [`synod_plugin_events_total{${labels},name="reports"}`]: 7,
    [`synod_plugin_duration_seconds_sum{${labels},name="wait"}`]: 0.25,
    [`synod_plugin_duration_seconds_count{${labels},name="wait"}`]: 1,
    [`synod_plugin_size_sum{${labels},name="report"}`]: 12,
    [`synod_plugin_size_count{${labels},name="report"}`]: 1,
  });
});
