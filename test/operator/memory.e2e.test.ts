import type { Durations, Measures, Node, NodeEvent } from '@synod/core';
import { Subject } from 'rxjs';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Warnings } from '../../packages/operator/src/http/active-warnings.js';
import { StatsWindow } from '../../packages/operator/src/http/stats-window.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** What a node measures, second by second. */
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
  // The first who asks may come before its timers.
  expect(recent.stats).toMatchObject({ stoodStill: 11_000, syncs: { mean: 3 } });
  // Records were under way, and the timers that tell so are late, too.
  pass(2, 1_200, 1);
  expect(recent.stats).toMatchObject({ stoodStill: 11_000, syncs: { mean: 3 } });
  pass(10, 3, 1);
  expect(recent.stats.stoodStill).toBeUndefined();
  expect(recent.stats.syncs.mean).toBe(3);
  now.mockRestore();
});

const heard = (...events: readonly NodeEvent[]) => {
  const events$ = new Subject<NodeEvent>();
  const warnings = new Warnings();
  warnings.watch({ events$ });
  for (const event of events) events$.next(event);
  return warnings.all;
};

const THROUGH = { event: 'served through another', group: 'kv', node: 'b', leader: 'c', reason: 'leader c does not answer' };

test.each([
  { event: 'leader answers', group: 'kv', leader: 'c' },
  { event: 'following', group: 'kv', leader: 'b' },
  { event: 'leading', group: 'kv' },
])('the warning of an unresponsive leader is cleared by $event $leader', (event) => {
  expect(heard(THROUGH, event)).toEqual([]);
});

test('the warning of an unresponsive leader is not cleared by following it, or by an election in another group', () => {
  expect(heard(THROUGH, { event: 'following', group: 'kv', leader: 'c' }, { event: 'leading', group: 'other' })).toHaveLength(1);
});

test('a warning of log time is over once another node leads that group, and warns itself', () => {
  const behind = { event: 'log time behind', group: 'kv', by: 90_000, reason: 'log time is 90 s behind the clocks' };
  const gone = (group: string) => ({ event: 'stepped down', group, reason: 'b took over' });
  expect(heard(behind, gone('kv')).filter(({ event }) => event === behind.event)).toEqual([]);
  expect(heard(behind, gone('other')).filter(({ event }) => event === behind.event)).toHaveLength(1);
});

test('a warning of lost messages names the node that they were for', () => {
  const event = { event: 'transport', status: 'dropped', node: 'b', reason: 'connection lost', count: 3, seconds: 10 };
  expect(heard(event)).toMatchObject([{ reason: 'could not send to b 3 times in 10 s: connection lost' }]);
});
