import type { Durations, Measures, Node } from '@synod/core';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { StatsWindow } from '../../../packages/operator/src/status/stats-window.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A stats window over a fake node. `pass` adds measurements for some seconds. */
const measured = () => {
  const sums = { sync: { count: 0, sum: 0 }, lag: { count: 0, sum: 0 } };
  const durations = (): Measures['durations'] =>
    Object.entries(sums).map(([name, sum]) => ({ name, ...({ ...sum, longest: 1_000, ranges: [] } as Durations) }));
  const node = { measures: () => ({ counts: [], durations: durations(), sizes: [] }), status: () => ({ state: 'running' }) };
  const recent = new StatsWindow(node as unknown as Node);
  recent.start();
  const pass = (seconds: number, sync: number, lag: number): void => {
    for (let second = 0; second < seconds; second++) {
      sums.sync = { count: sums.sync.count + 10, sum: sums.sync.sum + 10 * sync };
      sums.lag = { count: sums.lag.count + 4, sum: sums.lag.sum + 4 * lag };
      vi.advanceTimersByTime(1_000);
    }
  };
  return { recent, pass };
};

test('sync time is not attributed to the disk while the event loop lags', () => {
  const { recent, pass } = measured();
  pass(10, 3, 1);
  pass(20, 615, 429);
  expect(recent.stats.syncs.mean).toBe(3);
  pass(10, 100, 1);
  expect(recent.stats.syncs).toMatchObject({ count: 200, mean: 51.5 });
});

test('event-loop lag is no longer reported ten seconds after it ends', () => {
  const { recent, pass } = measured();
  pass(20, 615, 429);
  pass(10, 3, 1);
  expect(recent.stats.lag.mean).toBe(1);
});

test('a process stall is reported for a few seconds, and not attributed to the disk', () => {
  const { recent, pass } = measured();
  pass(20, 3, 1);
  const before = performance.now.bind(performance);
  const now = vi.spyOn(performance, 'now').mockImplementation(() => before() + 12_000);
  // A request may arrive before the overdue timers run.
  expect(recent.stats).toMatchObject({ stoodStill: 11_000, syncs: { mean: 3 } });
  // Writes that were in flight during the stall report long sync times.
  pass(2, 1_200, 1);
  expect(recent.stats).toMatchObject({ stoodStill: 11_000, syncs: { mean: 3 } });
  // The node then writes its backlog.
  pass(10, 25, 1);
  expect(recent.stats.stoodStill).toBeUndefined();
  expect(recent.stats.syncs.mean).toBe(3);
  now.mockRestore();
});

test('shed work is reported for its group until ten seconds after it ends', () => {
  let reads = 40;
  const counts = () => [
    { name: 'shed.reads', group: 'stock', value: reads },
    { name: 'shed.reads', group: 'orders', value: 3 },
    { name: 'shed.calls', group: 'orders', plugin: 'limiter', value: reads },
  ];
  const node = { measures: () => ({ counts: counts(), durations: [] }), status: () => ({ state: 'running' }) };
  const recent = new StatsWindow(node as unknown as Node);
  recent.start();
  expect(recent.stats.shedding).toEqual({ reads: ['stock', 'orders'] });
  vi.advanceTimersByTime(9_000);
  reads++;
  vi.advanceTimersByTime(5_000);
  expect(recent.stats.shedding).toEqual({ reads: ['stock'] });
  vi.advanceTimersByTime(5_000);
  expect(recent.stats.shedding).toEqual({});
});
