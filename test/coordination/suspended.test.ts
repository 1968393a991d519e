import { Coordinator, LeaseLostError, LockClient, type LockContext } from '@synod/coordination';
import { silentLogger, UnknownOutcomeError } from '@synod/core';
import { throwError } from 'rxjs';
import { beforeEach, expect, test, vi } from 'vitest';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';
import { FakeGroup } from './fake-group.js';
import { fakeClocks } from './fake-timers.js';

beforeEach(fakeClocks);

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** Simulates suspending the machine: timers and `performance.now()` pause, while log time advances. */
const suspend = (ms: number): void => void vi.setSystemTime(Date.now() + ms);

const coordinatorOn = (group: FakeGroup, holder: string, client = group.client()): Coordinator =>
  new Coordinator(new LockClient(client, holder), silentLogger);

const outcome = <T>(promise: Promise<T>): Promise<T | Error> => promise.catch((error: Error) => error);

test('work that spans a suspension gets LeaseLostError, although the monotonic clock shows a valid lease', async () => {
  const group = new FakeGroup(new LockTableV2());
  let end = (): void => {};
  let signal: AbortSignal | undefined;
  const work = (turn: LockContext) => {
    signal = turn.signal;
    return new Promise<string>((resolve) => (end = () => resolve('done')));
  };
  const held = outcome(coordinatorOn(group, 'a').lock('x', work));
  await advance(10);
  suspend(60_000);
  const other = coordinatorOn(group, 'b').lock('x', () => 'meanwhile');
  await advance(10);
  expect(await other).toBe('meanwhile');
  end();
  await advance(10);
  expect(await held).toBeInstanceOf(LeaseLostError);
  expect(signal?.aborted).toBe(true);
});

test('work does not start with a grant that expired during a suspension', async () => {
  const group = new FakeGroup(new LockTableV2());
  const tokens: number[] = [];
  const late = coordinatorOn(group, 'a', group.client({ back: 5 })).lock('x', ({ token }) => void tokens.push(token));
  await advance(3);
  suspend(60_000);
  const other = coordinatorOn(group, 'b').lock('x', ({ token }) => void tokens.push(token));
  await advance(100);
  await Promise.all([late, other]);
  expect(tokens).toEqual([2, expect.any(Number)]);
  expect(tokens[1]).toBeGreaterThan(2);
});

test.each([
  ['fails the call if the machine was suspended', 60_000, LeaseLostError],
  ['does not fail the call if the clocks show a valid lease', 0, undefined],
])('a release without a reply %s', async (_, ms, expected) => {
  const group = new FakeGroup(new LockTableV2());
  const client = group.client();
  const unknown: Error = new UnknownOutcomeError('no answer', () => throwError(() => unknown));
  const submit: typeof client.submit = (command) => (command.do === 'release' ? Promise.reject(unknown) : client.submit(command));
  const held = outcome(coordinatorOn(group, 'a', { ...client, submit }).lock('x', () => suspend(ms)));
  await advance(30_000);
  const result = await held;
  expect(result instanceof Error ? result.constructor : result).toBe(expected);
});
