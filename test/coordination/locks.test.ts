import { type Held, LockClient, type LockCommand, type LockResult, LockTable } from '@synod/coordination';
import { RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { defer, of, throwError } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { LogClock } from '../../packages/core/src/consensus/log-clock.js';
import { fakeClocks } from './fake-group.js';

const at = (time: number, index = 0) => ({ time, index });
const acquire = (holder: string, lease = 100, lock = 'x') => ({ do: 'acquire', lock, holder, lease }) as const;

describe('the table of locks', () => {
  test('grants a lock to one, and tells others who has it and for how long', () => {
    const table = new LockTable();
    expect(table.apply(acquire('one'), at(1000))).toEqual({ is: 'granted', token: 1 });
    expect(table.apply(acquire('two'), at(1040))).toEqual({ is: 'taken', by: 'one', left: 60 });
    expect(table.query('x')).toEqual({ holder: 'one', token: 1, until: 1100 });
  });

  test('lets go of a lock when its lease is over, at a tick of the log if need be, and gives the next one a higher token', () => {
    const table = new LockTable();
    table.apply(acquire('one'), at(1000));
    expect(table.deadline()).toBe(1100);
    table.advance(1099);
    expect(table.query('x')).not.toBeNull();
    table.advance(1100);
    expect(table.query('x')).toBeNull();
    expect(table.deadline()).toBeUndefined();
    expect(table.apply(acquire('two'), at(1100))).toEqual({ is: 'granted', token: 2 });
  });

  test('renews and releases for the token that holds the lock, and tells any other that it is lost', () => {
    const table = new LockTable();
    table.apply(acquire('one'), at(1000));
    expect(table.apply({ do: 'renew', lock: 'x', token: 1, lease: 500 }, at(1050))).toEqual({ is: 'renewed' });
    // A deadline may come too early. It must not come too late.
    table.advance(1100);
    expect([table.query('x')?.until, table.deadline()]).toEqual([1550, 1550]);
    expect(table.apply({ do: 'release', lock: 'x', token: 1 }, at(1200))).toEqual({ is: 'released' });
    expect(table.apply({ do: 'renew', lock: 'x', token: 1, lease: 500 }, at(1200))).toEqual({ is: 'lost' });
    table.apply(acquire('two'), at(1200));
    expect(table.apply({ do: 'release', lock: 'x', token: 1 }, at(1200))).toEqual({ is: 'lost' });
  });

  test('is the same after a snapshot, and counts its tokens on', () => {
    const [table, other] = [new LockTable(), new LockTable()];
    table.apply(acquire('one'), at(1000));
    table.apply(acquire('two', 50, 'y'), at(1000));
    other.restore(table.snapshot());
    expect([...other.snapshot()]).toEqual([...table.snapshot()]);
    expect(other.deadline()).toBe(1050);
    expect(other.apply(acquire('three', 1, 'z'), at(1001))).toEqual({ is: 'granted', token: 3 });
  });

  test('grants a run of a job until it is done, and neither before it is due nor again', () => {
    const table = new LockTable();
    const acquireRun = (run: number) => ({ ...acquire('one', 100, 'cleanup'), run });
    expect(table.apply(acquireRun(1050), at(1000))).toEqual({ is: 'early', left: 50 });
    expect(table.apply(acquireRun(1050), at(1050))).toEqual({ is: 'granted', token: 1 });
    // Whoever had it died.
    table.advance(1150);
    expect(table.apply(acquireRun(1050), at(1150))).toEqual({ is: 'granted', token: 2 });
    expect(table.apply({ do: 'release', lock: 'cleanup', token: 1, run: 1050 }, at(1160))).toEqual({ is: 'lost' });
    expect(table.apply({ do: 'release', lock: 'cleanup', token: 2, run: 1050 }, at(1170))).toEqual({ is: 'released' });
    const other = new LockTable();
    other.restore(table.snapshot());
    for (const each of [table, other]) {
      expect(each.apply(acquireRun(1050), at(1180))).toEqual({ is: 'done' });
      expect(each.apply(acquireRun(1180), at(1180))).toEqual({ is: 'granted', token: 3 });
    }
  });

  test('takes neither a lease that is none nor a name that is none', () => {
    const table = new LockTable();
    expect(() => table.validate(acquire('one', 0))).toThrow('the lease is 0 ms; allowed is a whole number from 1');
    expect(() => table.validate(acquire('one', 1, ''))).toThrow('the lock is ""; allowed is');
    expect(() => table.validate({ do: 'release', lock: 'x', token: 1 })).not.toThrow();
  });
});

describe('the client of locks', () => {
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
  const patient = { lease: 1000, patience: 60_000 };
  /** Runs a call on fake clocks, so that a stall of the process does not use up its lease. */
  const inVirtualTime = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    fakeClocks();
    const result = call();
    await Promise.allSettled([result, vi.runAllTimersAsync()]);
    return result;
  };

  test('asks again for an unknown outcome under its number, and submits nothing twice', async () => {
    const again = new UnknownOutcomeError<LockResult>('no answer', () => of(granted));
    const unknown = new UnknownOutcomeError<LockResult>('no answer', () => throwError(() => again));
    const { client, submitted } = answering(() => Promise.reject(unknown));
    expect(await inVirtualTime(() => new LockClient(client, 'one').acquire('x', patient))).toMatchObject({ lock: 'x', token: 7 });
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
    expect(await inVirtualTime(() => locks.acquire('x', patient))).toMatchObject({ lock: 'x', token: 7 });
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

  test('relies on a lock for no longer than it lasts in a log whose time is catching up with the clocks', async () => {
    const { client } = answering(() => Promise.resolve(granted));
    fakeClocks();
    const began = performance.now();
    const { until } = (await new LockClient(client, 'one').acquire('x', patient))!;
    const relied = until - performance.now();
    // The leader's clock was set ahead by an hour.
    const clock = new LogClock(0, 0, began);
    expect(clock.stamp(3_600_000, began + relied)).toBeLessThan(patient.lease);
  });

  test('reports an unknown outcome if a lock was granted and its renewal was refused', async () => {
    const refused = () => Promise.reject(new RefusedError('UNAVAILABLE', 'nobody leads'));
    const { client } = answering(() => new Promise((resolve) => setTimeout(() => resolve(granted), 40)), ...new Array(5).fill(refused));
    const claimed = inVirtualTime(() => new LockClient(client, 'one').acquire('x', { lease: 60, patience: 0 }));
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
    await expect(new LockClient(client, 'one', { answerWithin: 0 }).acquire('x', { lease: 1000, patience: 0 })).rejects.toBe(unknown);
  });
});
