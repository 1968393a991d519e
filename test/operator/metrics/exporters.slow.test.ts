import { metrics as api, type BatchObservableCallback, type Meter, type Observable } from '@opentelemetry/api';
import { METRICS, openTelemetry, operator } from '@synod/operator';
import { expect, onTestFinished, test } from 'vitest';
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

test('OpenTelemetry gets the metrics from a provider that is registered after the start, and every counter name ends in _total', async () => {
  const { counters, node } = await threeNodes({}, { besides: (self) => (self === 'a' ? [openTelemetry()] : []) });
  await node('a').of(counters).submit(1);
  const observed = new Map<string, number>();
  const counts: string[] = [];
  const callbacks: BatchObservableCallback[] = [];
  const make = (name: string): Observable => Object.assign(Object.create(null), { name });
  const meter = {
    createObservableGauge: make,
    createObservableUpDownCounter: make,
    createObservableCounter: (name: string) => {
      counts.push(name);
      return make(name);
    },
    addBatchObservableCallback: (callback: BatchObservableCallback) => void callbacks.push(callback),
    removeBatchObservableCallback: () => {},
  } as unknown as Meter;
  api.setGlobalMeterProvider({ getMeter: () => meter });
  onTestFinished(() => api.disable());
  await expect.poll(() => callbacks.length, { timeout: 60_000 }).toBe(METRICS.length);
  const observe = (instrument: Observable, value: number): void => {
    observed.set((instrument as unknown as { readonly name: string }).name, value);
  };
  for (const callback of callbacks) callback({ observe });
  for (const name of ['synod_command_duration_seconds_count', 'synod_command_duration_seconds_count_total'])
    expect(observed.get(name)).toBe(2);
  // Exporters would append the suffix to other counter names.
  expect(counts.filter((name) => !name.endsWith('_total'))).toEqual([]);
});

test('metric names are unique and follow the Prometheus conventions', () => {
  for (const { name, type, unit } of METRICS.map((metric) => ({ unit: undefined, ...metric }))) {
    expect(name).toMatch(/^synod_[a-z_]+$/);
    expect(name.endsWith('_total')).toBe(type === 'counter');
    expect(name.endsWith('_seconds')).toBe(unit === 'seconds' || name.endsWith('_timestamp_seconds'));
  }
  expect(new Set(METRICS.map(({ name }) => name)).size).toBe(METRICS.length);
});

test('invalid options are refused when the part is created', () => {
  expect(() => operator({ listen: '7300' })).toThrow('it must be HOST:PORT');
  expect(() => operator({ listen: 'localhost:99999' })).toThrow('it must be HOST:PORT');
  expect(() => operator({ token: 'short' })).toThrow('at least 8 characters');
  expect(openTelemetry(api.getMeter('synod'))).toBeDefined();
});
