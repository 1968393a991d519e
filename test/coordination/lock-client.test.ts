import { type Held, LockClient, type LockCommand, type LockResult } from '@synod/coordination';
import { RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { defer, of, throwError } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { LogClock } from '../../packages/core/src/consensus/log-clock.js';
import { fakeClocks } from './fake-timers.js';

describe('the lock client', () => {
  const answering = (...answers: (() => Promise<LockResult>)[]) => {
    const submitted: LockCommand[] = [];
    const client = {
      submit: (command: LockCommand) => {
        submitted.push(command);
        return answers.shift()!();
      },
      // The lock is free again.
      query: async () => null,
    } as unknown as ReplicatedClient<LockCommand, LockResult, string, Held | null>;
    return { client, submitted };
  };
  const granted: LockResult = { is: 'granted', token: 7 };
  const longWait = { lease: 1000, timeout: 60_000 };
  /** Runs a call on fake clocks, so that a stall of the process does not use up its lease. */
  const inVirtualTime = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    fakeClocks();
    const result = call();
    await Promise.allSettled([result, vi.runAllTimersAsync()]);
    return result;
  };

  test('retries a command with an unknown outcome, instead of submitting it twice', async () => {
    const again = new UnknownOutcomeError<LockResult>('no answer', () => of(granted));
    const unknown = new UnknownOutcomeError<LockResult>('no answer', () => throwError(() => again));
    const { client, submitted } = answering(() => Promise.reject(unknown));
    expect(await inVirtualTime(() => new LockClient(client, 'one').acquire('x', longWait))).toMatchObject({ lock: 'x', token: 7 });
    expect(submitted).toHaveLength(1);
  });

  test('resubmits after a refusal, and retries a lock that another client holds', async () => {
    const why: string[] = [];
    const { client, submitted } = answering(
      () => Promise.reject(new RefusedError('UNAVAILABLE', 'nobody leads')),
      () => Promise.resolve({ is: 'taken', by: 'two', left: 5 }),
      () => Promise.resolve(granted),
    );
    const locks = new LockClient(client, 'one', { waiting: (reason) => why.push(reason) });
    expect(await inVirtualTime(() => locks.acquire('x', longWait))).toMatchObject({ lock: 'x', token: 7 });
    expect(submitted).toHaveLength(3);
    expect(why).toEqual(['nobody leads', 'two holds it']);
  });

  test('renews a grant that arrives near the end of its lease', async () => {
    fakeClocks();
    const late = () => defer(() => new Promise<LockResult>((resolve) => setTimeout(() => resolve(granted), 60)));
    const unknown = new UnknownOutcomeError<LockResult>('no answer', late);
    const { client, submitted } = answering(
      () => Promise.reject(unknown),
      () => Promise.resolve({ is: 'renewed' }),
    );
    const acquired = new LockClient(client, 'one', { deadline: 20 }).acquire('x', { lease: 50 });
    await vi.advanceTimersByTimeAsync(200);
    const grant = await acquired;
    expect(submitted.map((command) => command.do)).toEqual(['acquire', 'renew']);
    expect(grant).toMatchObject({ token: 7 });
  });

  test('acquires again if a grant or renewal has expired on arrival', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const after = (ms: number, result: LockResult) => () => new Promise<LockResult>((resolve) => setTimeout(() => resolve(result), ms));
    const { client, submitted } = answering(
      after(400, granted),
      after(400, { is: 'renewed' }),
      after(400, granted),
      after(10, { is: 'lost' }),
      after(10, { is: 'granted', token: 9 }),
    );
    // Shorter than an attempt of the client may take.
    const acquired = new LockClient(client, 'one').acquire('x', { lease: 300 });
    await vi.advanceTimersByTimeAsync(2000);
    const grant = await acquired;
    expect(submitted.map((command) => command.do)).toEqual(['acquire', 'renew', 'acquire', 'renew', 'acquire']);
    expect(grant).toMatchObject({ token: 9 });
  });

  test('resubmits a command whose outcome is lost, once its grant would have expired', async () => {
    const unknown: Error = new UnknownOutcomeError<LockResult>('the session was evicted', () => throwError(() => unknown));
    const { client, submitted } = answering(
      () => Promise.reject(unknown),
      () => Promise.resolve(granted),
    );
    expect(await inVirtualTime(() => new LockClient(client, 'one').acquire('x', { lease: 150 }))).toMatchObject({ token: 7 });
    expect(submitted).toHaveLength(2);
  });

  test('relies on a lock no longer than it lasts while log time catches up with the clocks', async () => {
    const { client } = answering(() => Promise.resolve(granted));
    fakeClocks();
    const began = performance.now();
    const { until } = (await new LockClient(client, 'one').acquire('x', longWait))!;
    const relied = until - performance.now();
    // The leader's clock was set ahead by an hour.
    const clock = new LogClock(0, 0, began);
    expect(clock.stamp(3_600_000, began + relied)).toBeLessThan(longWait.lease);
  });

  test('reports an unknown outcome if a lock was granted and its renewal was refused', async () => {
    const refused = () => Promise.reject(new RefusedError('UNAVAILABLE', 'nobody leads'));
    const { client } = answering(() => new Promise((resolve) => setTimeout(() => resolve(granted), 40)), ...new Array(5).fill(refused));
    const claimed = inVirtualTime(() => new LockClient(client, 'one').acquire('x', { lease: 60, timeout: 0 }));
    await expect(claimed).rejects.toBeInstanceOf(UnknownOutcomeError);
  });

  test('reports an unknown outcome if a release may have succeeded and its retry was refused', async () => {
    const unknown: Error = new UnknownOutcomeError<LockResult>('the session was evicted', () => throwError(() => unknown));
    const refused = () => Promise.reject(new RefusedError('UNAVAILABLE', 'nobody leads'));
    const { client } = answering(() => Promise.reject(unknown), ...new Array(5).fill(refused));
    await expect(new LockClient(client, 'one').release({ lock: 'x', token: 7, until: 0 }, 150)).rejects.toBe(unknown);
  });

  test('does not report a lock as lost if the first attempt may have released it', async () => {
    const unknown: Error = new UnknownOutcomeError<LockResult>('the session was evicted', () => throwError(() => unknown));
    const { client } = answering(
      () => Promise.reject(unknown),
      () => Promise.resolve({ is: 'lost' }),
    );
    await expect(new LockClient(client, 'one').release({ lock: 'x', token: 7, until: 0 })).rejects.toBe(unknown);
  });

  test('reports an unknown outcome after its timeout', async () => {
    const unknown = new UnknownOutcomeError<LockResult>('no answer', () => of(granted));
    const { client } = answering(() => Promise.reject(unknown));
    await expect(new LockClient(client, 'one', { answerWithin: 0 }).acquire('x', { lease: 1000, timeout: 0 })).rejects.toBe(unknown);
  });
});
