import type { Operation } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import {
  boundsFor,
  describeBreaches,
  findBreaches,
  type Period,
  type ServiceRecord,
} from '../../../../packages/core/src/simulation/liveness/service-bounds.js';

const BOUNDS = { transitionMs: 2000, steadyMs: 500 };
const period = (name: string, startMs: number, callers = ['a', 'b'], bounds = BOUNDS): Period => ({
  ...{ name, startMs },
  bounds: new Map(callers.map((caller) => [caller, bounds])),
});
const [ONSET, EVENT] = [period('onset', 1000), period('event', 20_000)];

const call = (invokedAt: number, ms: number, more: Partial<Operation> = {}): Operation => ({
  ...{ id: `call-${invokedAt}`, client: 'call', node: 'a', op: 'write', invokedAt, answeredAt: invokedAt + ms, outcome: 'done' },
  ...more,
});
const FAILED = { outcome: 'unknown', code: 'UNKNOWN_OUTCOME', reason: 'late' } as const;

/** By default, a writes once right after each change. */
const breachesOf = (given: readonly Operation[], more: Partial<ServiceRecord> = {}) => {
  const calls = [call(1001, 5), ...(given.some(({ invokedAt }) => invokedAt > 20_001) ? [call(20_001, 5)] : []), ...given];
  calls.sort((one, other) => Number(one.invokedAt > 20_000) - Number(other.invokedAt > 20_000));
  return findBreaches({ calls, periods: [ONSET, EVENT], losses: [], deadlineMs: 5000, lastStartMs: 40_000, endMs: 45_000, ...more })
    .breaches;
};

/** Returns the gap, or `failed`, and the bound of each breach. */
const check = (...args: Parameters<typeof breachesOf>) => breachesOf(...args).map(({ gapMs, boundMs }) => [gapMs ?? 'failed', boundMs]);

test('the bounds are 5E + 12R + 8S plus data and lease across a change, and E + 4R + 4S otherwise', () => {
  expect(boundsFor(400, 20, 3, 7000)).toEqual({ transitionMs: 9264, steadyMs: 492 });
});

test('a call has the wide bound until that has passed since the change, and the steady bound afterwards', () => {
  expect(check([call(2999, 2000), call(6000, 500)])).toEqual([]);
  expect(check([call(1500, 2001)])).toEqual([[2001, 2000]]);
  expect(check([call(3000, 501)])).toEqual([[501, 500]]);
});

test('the first gap of a caller and kind after a change has the wide bound, however late it starts', () => {
  const read = (invokedAt: number, ms: number) => call(invokedAt, ms, { op: 'read' });
  expect(check([read(9000, 1900), read(9500, 1450)])).toEqual([]);
  expect(check([read(9000, 2001)])).toEqual([[2001, 2000]]);
  expect(check([read(9000, 700), read(9700, 700)])).toEqual([[700, 500]]);
});

test('a change widens the bound of an earlier call only if that bound has not expired', () => {
  expect(check([call(19_600, 1900)])).toEqual([]);
  expect(check([call(19_400, 1900)])).toEqual([[1900, 500]]);
});

test('only a later success of the same caller and kind ends a gap', () => {
  const slow = call(6000, 3000);
  expect(check([slow, call(6200, 100)])).toEqual([]);
  expect(check([call(5990, 100), slow, call(6200, 100, { node: 'b' }), call(6300, 100, { op: 'read' })])).toEqual([[3000, 500]]);
  expect(check([slow, call(6200, 100, FAILED)])[0]).toEqual([3000, 500]);
});

test('a failed or unanswered call is a breach although a later one succeeds, unless its bound reaches its deadline', () => {
  const calls = [call(1500, 5000, FAILED), call(1600, 100)];
  expect(check(calls)).toEqual([['failed', 2000]]);
  expect(check([call(21_000, 24_000, { outcome: 'pending' }), call(21_100, 100)])).toEqual([['failed', 2000]]);
  expect(check(calls, { periods: [period('onset', 1000, ['a'], { transitionMs: 5000, steadyMs: 500 })] })).toEqual([]);
});

test('a pause of the caller between a failure and a success does not extend the gap', () => {
  const periods = [period('onset', 1000, ['a'], { transitionMs: 8000, steadyMs: 500 })];
  expect(check([call(1500, 5000, FAILED), call(15_000, 100)], { periods })).toEqual([]);
  expect(check([call(1500, 5000, FAILED), call(7000, 5000, FAILED), call(15_000, 100)], { periods })).toEqual([[10_500, 8000]]);
});

test('each loss that overlaps a call extends its bound, except a loss on the link of another client', () => {
  const loss = (startMs: number) => ({ startMs, endMs: startMs + 100, allowanceMs: 400 });
  const losses = [loss(5800), loss(5950), loss(6500), { ...loss(6600), caller: 'b' }, loss(7500)];
  expect(check([call(6000, 1400)], { losses })).toEqual([[1400, 1300]]);
});

test('a call is not checked if its caller is cut off, or crashes, before its bound expires', () => {
  const calls = [call(19_900, 100, FAILED), call(23_000, 900)];
  expect(check(calls)).toHaveLength(2);
  expect(check(calls, { periods: [ONSET, period('event', 20_000, ['b'])] })).toEqual([]);
  expect(check(calls, { periods: [ONSET, { ...EVENT, crashed: 'a' }] })).toEqual([[900, 500]]);
  expect(check([call(19_000, 5000, FAILED)], { periods: [ONSET, period('event', 20_000, ['b'])] })).toEqual([[26_000, 500]]);
});

test('a call after the last checked start only ends gaps', () => {
  expect(check([call(39_900, 3000), call(40_100, 100), call(40_200, 4000)])).toEqual([]);
});

test('the description of a gap gives the reason why its call failed', () => {
  expect(describeBreaches(breachesOf([call(6000, 950, FAILED), call(6900, 100)]))).toEqual([
    expect.stringContaining('at 6000 ms failed (UNKNOWN_OUTCOME: late) and had a gap of 1000 ms'),
  ]);
});

test('the description names the worst call of each caller, kind and bound', () => {
  const calls = [call(1500, 5000, { ...FAILED, node: 'b' }), call(1600, 100, { node: 'b' }), call(6000, 600), call(8000, 900)];
  expect(describeBreaches(breachesOf(calls))).toEqual([
    'write on b, across onset: call-1500 at 1500 ms failed (UNKNOWN_OUTCOME: late); the bound is 2000 ms (calls in breach: 1, failed: 1)',
    'write on a, steady after onset: call-8000 at 8000 ms had a gap of 900 ms; the bound is 500 ms (calls in breach: 2, failed: 0)',
  ]);
});

test('a lease extends the bound of a call for its key, but only while a lost node holds it', () => {
  const lease = { key: 'k3', holder: 'c', leaseMs: 4000, startMs: 2500, endMs: 6500 };
  const checkWith = (changes: Partial<typeof lease>, ms = 2500) =>
    check([call(4000, ms, { key: 'k3' })], { leases: [{ ...lease, ...changes }] });
  expect(checkWith({})).toEqual([]);
  expect(checkWith({}, 4501)).toEqual([[4501, 4500]]);
  for (const changes of [{ key: 'k4' }, { holder: 'b' }, { endMs: 3999 }, { startMs: 6501, endMs: 9000 }])
    expect(checkWith(changes)).toEqual([[2500, 500]]);
});

test('a node that restarts has lost only the leases of its earlier process', () => {
  const periods = [ONSET, { ...EVENT, crashed: 'b' }];
  const checkFrom = (startMs: number) =>
    check([call(21_000, 2500, { key: 'k3' })], { periods, leases: [{ key: 'k3', holder: 'b', leaseMs: 4000, startMs, endMs: 23_400 }] });
  expect([checkFrom(19_400), checkFrom(20_900)]).toEqual([[], [[2500, 2000]]]);
});
