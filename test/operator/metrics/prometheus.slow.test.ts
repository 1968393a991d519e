import { METRICS } from '@synod/operator';
import { expect, test } from 'vitest';
import { threeNodes } from '../nodes.js';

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
