import type { Measures, NodeStatus } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MetricsHistory } from '../../../packages/operator/src/status/metrics-history.js';
import { quantile } from '../../../packages/operator/src/status/quantiles.js';
import { NODE_FIGURES } from '../../../packages/operator/src/status/workload-figures.js';

const STATUS = { groups: { x: { 'synod:dataBytes': 3 }, y: { 'synod:dataBytes': 4 }, withoutLog: {} } } as unknown as NodeStatus;

/** A histogram with these counts in its first buckets: up to 0.1 ms, 0.2, 0.5, 1, 2, 5 and 10. */
const ranges = (...counts: readonly number[]): readonly number[] => Array.from({ length: 16 }, (_, i) => counts[i] ?? 0);

test('a quantile covers only the measurements since the previous sample, and lies within its bucket', () => {
  const before = { ranges: ranges(1000) };
  const now = { ranges: ranges(1000, 0, 0, 50, 49, 0, 1) };
  expect(quantile(before, now, 0.5)).toBe(1);
  expect(quantile(before, now, 0.99)).toBe(2);
  expect(quantile(before, now, 1)).toBe(10);
  expect(quantile(now, now, 0.5)).toBeUndefined();
  expect(quantile(before, { ranges: ranges(1000).with(15, 7) }, 0.5)).toBe(5000);
});

test('a node keeps one hour of history, summed over its groups', () => {
  let count = 0;
  const measured = (name: string, group: string) => ({ name, group, count, sum: 0, longest: 0, ranges: ranges(0, 0, 0, count) });
  const node = {
    measures: () => ({ counts: [], sizes: [], durations: [measured('command', 'x'), measured('command', 'y')] }) as Measures,
    status: () => STATUS,
    measureData: () => {},
  };
  const hour = new MetricsHistory(node);
  hour.sample();
  expect(hour.all.curves).toMatchObject({ commands: [0], median: [null], slow: [null], data: [7] });
  for (count = 1; count <= 200; count++) hour.sample();
  const { every, curves } = hour.all;
  expect(curves.commands.length * every).toBe(3_600_000);
  expect(curves.median.at(-1)).toBeGreaterThan(0.5);
  expect(curves.median.at(-1)).toBeLessThanOrEqual(1);
  expect(JSON.stringify(hour.all).length).toBeLessThan(10_000);
});

test('a stall leaves a gap in the history, and no rate that covers more than one interval', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  let count = 0;
  const durations = () => [{ name: 'command', group: 'x', count, sum: 0, longest: 0, ranges: ranges(0, 0, 0, count) }];
  const node = {
    measures: () => ({ counts: [], sizes: [], durations: durations() }) as Measures,
    status: () => STATUS,
    measureData: () => {},
  };
  const hour = new MetricsHistory(node, { ...NODE_FIGURES, completedCommands: () => ({ x: count }) });
  for (const ms of [30_000, 93_000, 30_000, 40_000]) {
    count += 30_000;
    vi.advanceTimersByTime(ms);
    hour.sample();
  }
  const { commands, median, data } = hour.all.curves;
  expect(commands).toEqual([1000, null, null, null, 1000, null]);
  expect(median.map((ms) => ms !== null)).toEqual([true, false, false, false, true, true]);
  expect(data).toEqual([7, null, null, 7, 7, 7]);
});

test('the data is measured shortly before each sample', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const measuredAt: number[] = [];
  const startedAt = Date.now();
  const hour = new MetricsHistory({
    measures: () => ({ counts: [], sizes: [], durations: [] }),
    status: () => STATUS,
    measureData: () => void measuredAt.push(Date.now() - startedAt),
  });
  hour.start();
  vi.advanceTimersByTime(70_000);
  hour.stop();
  vi.advanceTimersByTime(70_000);
  expect(measuredAt).toEqual([25_000, 55_000]);
});
