import { Coordinator, LeaseLostError, LockClient, type LockContext } from '@synod/coordination';
import { silentLogger, UnknownOutcomeError } from '@synod/core';
import { throwError } from 'rxjs';
import { beforeEach, expect, test, vi } from 'vitest';
import { LockTableV2 } from '../../packages/coordination/src/lock-table-v2.js';
import { FakeGroup, fakeClocks } from './fake-group.js';

beforeEach(fakeClocks);

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** The machine of everybody in the test: timers and `performance.now()` stand still, while the log goes on. */
const suspend = (ms: number): void => void vi.setSystemTime(Date.now() + ms);

const coordinatorOn = (group: FakeGroup, holder: string, client = group.client()): Coordinator =>
  new Coordinator(new LockClient(client, holder), silentLogger);

const outcome = <T>(promise: Promise<T>): Promise<T | Error> => promise.catch((error: Error) => error);

test('whoever worked through a suspension is told that others may have had the lock, though his clock says that he held it', async () => {
  const group = new FakeGroup(new LockTableV2());
  let end = (): void => {};
  let signal: AbortSignal | undefined;
  const work = (turn: LockContext) => {
    signal = turn.signal;
    return new Promise<string>((resolve) => (end = () => resolve('done')));
  };
  const held = outcome(coordinatorOn(group, 'a').lock('x', work));
  await pass(10);
  suspend(60_000);
  const other = coordinatorOn(group, 'b').lock('x', () => 'meanwhile');
  await pass(10);
  expect(await other).toBe('meanwhile');
  end();
  await pass(10);
  expect(await held).toBeInstanceOf(LeaseLostError);
  expect(signal?.aborted).toBe(true);
});

test('work does not begin with a grant that was over when its machine woke up', async () => {
  const group = new FakeGroup(new LockTableV2());
  const tokens: number[] = [];
  const late = coordinatorOn(group, 'a', group.client({ back: 5 })).lock('x', ({ token }) => void tokens.push(token));
  await pass(3);
  suspend(60_000);
  const other = coordinatorOn(group, 'b').lock('x', ({ token }) => void tokens.push(token));
  await pass(100);
  await Promise.all([late, other]);
  expect(tokens).toEqual([2, expect.any(Number)]);
  expect(tokens[1]).toBeGreaterThan(2);
});

test.each([
  ['it was suspended meanwhile', 60_000, LeaseLostError],
  ['its clocks say that it held the lock', 0, undefined],
])('if nobody answers a release, whoever worked hears of a lost lock only if %s', async (_, ms, expected) => {
  const group = new FakeGroup(new LockTableV2());
  const client = group.client();
  const unknown: Error = new UnknownOutcomeError('no answer', () => throwError(() => unknown));
  const submit: typeof client.submit = (command) => (command.do === 'release' ? Promise.reject(unknown) : client.submit(command));
  const held = outcome(coordinatorOn(group, 'a', { ...client, submit }).lock('x', () => suspend(ms)));
  await pass(30_000);
  const told = await held;
  expect(told instanceof Error ? told.constructor : told).toBe(expected);
});
