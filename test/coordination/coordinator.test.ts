import {
  Coordinator,
  coordination,
  forNodeCron,
  LeaseLostError,
  LockClient,
  type LockCommand,
  type LockContext,
} from '@synod/coordination';
import { silentLogger, UnknownOutcomeError } from '@synod/core';
import { concatMap, defer, from, of, Subject, throwError } from 'rxjs';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { FakeGroup } from './fake-group.js';
import { eventually, fakeClocks, sleep } from './fake-timers.js';
import { type Instance, instances, untilQueuesAreSupported } from './instances.js';

/** Creates work that records each start, and runs until the test ends it or its signal aborts. */
const waiting = () => {
  const turns: (LockContext & { readonly by: string; end(): void })[] = [];
  return {
    turns,
    by: (by: string) => (turn: LockContext) =>
      new Promise<string>((resolve) => {
        turns.push({ token: turn.token, signal: turn.signal, by, end: () => resolve(by) });
        turn.signal.addEventListener('abort', () => resolve(by), { once: true });
      }),
    next: async (count: number) => {
      await eventually(() => expect(turns.length).toBeGreaterThanOrEqual(count));
      return turns[count - 1]!;
    },
  };
};

describe('a lock', () => {
  test('has one holder at a time, has increasing tokens, and is released when the work ends', async () => {
    const all = await instances();
    let inside = 0;
    const tokens: number[] = [];
    const results = await Promise.all(
      [...all, ...all].map(({ coordinator }, i) =>
        coordinator.lock('invoices', async ({ token }) => {
          expect(++inside).toBe(1);
          tokens.push(token);
          await sleep(10);
          inside--;
          return i;
        }),
      ),
    );
    expect(results).toEqual([0, 1, 2, 3, 4, 5]);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    await expect(
      all[0].coordinator.lock('invoices', () => {
        throw new TypeError('out of paper');
      }),
    ).rejects.toThrow('out of paper');
    await expect(all[1].coordinator.lock('invoices', () => 'free again', { timeout: 60_000 })).resolves.toBe('free again');
  });

  test('is granted to all callers of all instances equally often, although each requests it again at once', async () => {
    const all = await instances();
    await untilQueuesAreSupported(all);
    const callers = [...all, ...all, ...all];
    const turns = callers.map(() => 0);
    const spreads: number[] = [];
    const call = async ({ coordinator }: Instance, i: number): Promise<void> => {
      while (turns[i]! < 8)
        await coordinator.lock('x', async () => {
          turns[i]!++;
          // All callers make their first request at about the same time.
          spreads.push(Math.max(...turns) - Math.min(...turns));
          await sleep(10);
        });
    };
    await Promise.all(callers.map(call));
    expect(spreads).toHaveLength(8 * callers.length);
    expect(Math.max(...spreads)).toBeLessThanOrEqual(4);
  });

  test('has a holder that other instances can query, and so does a singleton', async () => {
    const all = await instances();
    await untilQueuesAreSupported(all);
    const [a, b, c] = all;
    const [locked, single] = [waiting(), waiting()];
    const held = a.coordinator.lock('x', locked.by('a'));
    const turn = await locked.next(1);
    const next = b.coordinator.lock('x', () => 'b', { timeout: 60_000 });
    const standby = b.coordinator.singleton('x', single.by('b'));
    await single.next(1);
    await eventually(async () => expect(await c.coordinator.holderOf('lock', 'x')).toEqual({ node: 'a', waiting: 1 }));
    expect(await c.coordinator.holderOf('singleton', 'x')).toEqual({ node: 'b', waiting: 0 });
    expect(await c.coordinator.holderOf('every', 'x')).toBeUndefined();
    await expect(c.coordinator.holderOf('job' as 'every', 'x')).rejects.toMatchObject({ code: 'BAD_OPTION' });
    turn.end();
    await Promise.all([held, next, standby.stop()]);
    expect(await c.coordinator.holderOf('lock', 'x')).toBeUndefined();
  });

  test('is refused to work that holds it, and granted to that work once it has ended', async () => {
    const [{ coordinator }] = await instances();
    const nested = coordinator.lock('x', () => coordinator.lock('y', () => coordinator.lock('x', () => {})));
    await expect(nested).rejects.toMatchObject({ code: 'LOCK_TAKEN', message: expect.stringContaining('would wait for itself') });
    const [later] = await coordinator.lock('x', () => [sleep(1000).then(() => coordinator.lock('x', () => 'granted'))]);
    expect(await later).toBe('granted');
  });

  test('is held until the Observable of its work completes, and a singleton unsubscribes when it stops', async () => {
    const [{ coordinator }] = await instances();
    const last: number = await coordinator.lock('x', () => of(1, 2));
    expect(last).toBe(2);
    const work$ = new Subject<void>();
    const standby = coordinator.singleton('x', () => work$);
    await eventually(() => expect(work$.observed).toBe(true));
    await standby.stop();
    expect(work$.observed).toBe(false);
  });

  test('is not granted after a timeout or an abort', async () => {
    const [a, b] = await instances();
    const work = waiting();
    const held = a.coordinator.lock('x', work.by('a'));
    const turn = await work.next(1);
    await expect(b.coordinator.lock('x', () => {}, { timeout: 0 })).rejects.toMatchObject({
      ...{ name: 'LockTakenError', code: 'LOCK_TAKEN' },
      message: 'timed out after 0 ms waiting for the lock "x", which was held elsewhere, initially by node a. The work did not start',
    });
    const bored = new AbortController();
    const waits = b.coordinator.lock('x', () => {}, { signal: bored.signal });
    bored.abort(new Error('bored'));
    await expect(waits).rejects.toThrow('bored');
    turn.end();
    await expect(held).resolves.toBe('a');
    await expect(b.coordinator.lock('x', () => {}, { lease: 0 })).rejects.toThrow('the lease is 0 ms; it must be a whole number');
  });

  test('is lost with LeaseLostError once the other nodes are unreachable', async () => {
    const [a, b, c] = await instances();
    const work = waiting();
    const held = a.coordinator.lock('x', work.by('a'), { lease: 1_000 });
    await work.next(1);
    const lost = expect(held).rejects.toBeInstanceOf(LeaseLostError);
    b.crash();
    c.crash();
    await lost;
  });
});

describe('a singleton', () => {
  const startSingletons = (all: readonly Instance[], work: ReturnType<typeof waiting>, lease: number) =>
    all.map(({ node, coordinator }) => coordinator.singleton('mailer', work.by(node.id), { lease }));

  test('runs on one instance, and moves to another at once when that instance stops gracefully', async () => {
    const all = await instances();
    const work = waiting();
    // The lease outlasts the test, so only a release lets another instance start.
    startSingletons(all, work, 600_000);
    const first = await work.next(1);
    await all.find(({ node }) => node.id === first.by)!.node.stop();
    const second = await work.next(2);
    expect(first.signal.reason).toMatchObject({ code: 'NODE_STOPS' });
    expect(second.by).not.toBe(first.by);
    expect(second.token).toBeGreaterThan(first.token);
    expect(work.turns).toHaveLength(2);
  });

  test('moves to another instance when its instance crashes, and is given up when its work fails', async () => {
    const all = await instances();
    const work = waiting();
    startSingletons(all, work, 2_000);
    const first = await work.next(1);
    all.find(({ node }) => node.id === first.by)!.crash();
    const second = await work.next(2);
    expect(second.by).not.toBe(first.by);
    const failing = all.find(({ node }) => node.id === second.by)!;
    let failures = 0;
    const standby = failing.coordinator.singleton('fragile', () => {
      failures++;
      throw new Error('no connection');
    });
    await eventually(() =>
      expect(failing.log.join()).toMatch(/"fragile" ended on this instance, and another instance may take over: no connection/),
    );
    await standby.stop();
    expect(failures).toBe(1);
  });
});

describe('a standby', () => {
  test('needs a name that is unique on its instance, and frees the name when it stops', async () => {
    const [a, b] = await instances();
    const work = waiting();
    const first = a.coordinator.singleton('mailer', work.by('first'));
    expect(() => a.coordinator.singleton('mailer', () => {})).toThrow(expect.objectContaining({ code: 'SAME_NAME' }));
    a.coordinator.every('0 3 * * *', 'mailer', () => {});
    expect(() => a.coordinator.every('0 4 * * *', 'mailer', () => {})).toThrow(
      'every: the name "mailer" is already in use on this instance',
    );
    await first.stop();
    a.coordinator.singleton('mailer', work.by('second'));
    // Stopping the first standby again must not free the name, which now belongs to the second.
    await first.stop();
    expect(() => a.coordinator.singleton('mailer', () => {})).toThrow(expect.objectContaining({ code: 'SAME_NAME' }));
    b.coordinator.singleton('mailer', work.by('b'));
    expect((await work.next(work.turns.length + 1)).by).not.toBe('first');
  });

  test('is refused at once if it can never run', async () => {
    const [{ coordinator }] = await instances();
    const untyped = coordinator as unknown as Record<'singleton' | 'every' | 'lock', (...given: unknown[]) => unknown>;
    expect(() => untyped.singleton('mailer')).toThrow('singleton: the work of "mailer" is undefined; it must be a function');
    expect(() => untyped.every('0 3 * * *', 'cleanup')).toThrow('every: the work of "cleanup" is undefined; it must be a function');
    expect(() => untyped.singleton('', () => {})).toThrow('singleton: the name is ""; it must be a string of 1 to 200 characters');
    await expect(untyped.lock('x', () => {}, { timeout: '5s' })).rejects.toThrow('lock: timeout is "5s"; it must be a number of ms');
    await expect(untyped.lock('x', () => {}, { signal: 5_000 })).rejects.toThrow('lock: signal is 5000; it must be an AbortSignal');
    await expect(untyped.lock('x')).rejects.toMatchObject({ name: 'ConfigurationError', code: 'BAD_OPTION' });
    expect(() => coordination({ timeout: Number.NaN })).toThrow('coordination: timeout is NaN; it must be a number of ms');
    expect(() => forNodeCron(undefined as never)).toThrow('Pass node.of(jobs)');
  });
});

describe('a job that is due every second', () => {
  test('runs once per due time across all instances, also after one of them stops', async () => {
    const all = await instances();
    const runs: number[] = [];
    const jobs = all.map(({ coordinator }) => coordinator.every('* * * * * *', 'cleanup', ({ due }) => void runs.push(due.getTime())));
    await eventually(() => expect(runs.length).toBeGreaterThanOrEqual(2));
    await all[0].node.stop();
    const before = runs.length;
    await eventually(() => expect(runs.length).toBeGreaterThanOrEqual(before + 2));
    await Promise.all(jobs.slice(1).map((job) => job.stop()));
    expect(runs).toEqual([...new Set(runs)].sort((a, b) => a - b));
    expect(runs.every((due) => due % 1_000 === 0)).toBe(true);
  });

  test('runs at each due time although the clock of its instance is a year ahead of log time', async () => {
    fakeClocks();
    const table = new LockTable();
    let asked = 0;
    const client = {
      submit: async (command: LockCommand) => {
        asked++;
        return table.apply(command, { index: 0, time: Date.now() - 31_536_000_000 });
      },
    } as unknown as ConstructorParameters<typeof LockClient>[0];
    const coordinator = new Coordinator(new LockClient(client, 'one'), silentLogger);
    const runs: number[] = [];
    const job = coordinator.every('* * * * * *', 'cleanup', ({ due }) => void runs.push(due.getTime()));
    for (let ms = 0; runs.length < 2 && ms < 10_000; ms += 50) await vi.advanceTimersByTimeAsync(50);
    await job.stop();
    expect(runs[1]! - runs[0]!).toBe(1_000);
    expect(asked).toBeLessThan(15);
  });

  test('runs again elsewhere if its instance is stopped during a run', async () => {
    const all = await instances();
    const work = waiting();
    for (const { node, coordinator } of all) coordinator.every('* * * * * *', 'report', work.by(node.id));
    const first = await work.next(1);
    await all.find(({ node }) => node.id === first.by)!.node.stop();
    const second = await work.next(2);
    expect(second.by).not.toBe(first.by);
    second.end();
  });

  /** Returns a daily schedule that is due in a few seconds. */
  const soon = (): string => {
    const due = new Date(Date.now() + 3000);
    return `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
  };

  test('survives a rolling deploy during its run, and an instance that registers afterwards does not repeat it', async () => {
    const all = await instances();
    await untilQueuesAreSupported(all);
    const [schedule, work] = [soon(), waiting()];
    const register = ({ coordinator, node }: Instance) => coordinator.every(schedule, 'report', work.by(node.id));
    const standbys = all.map(register);
    await work.next(1);
    for (const [i, instance] of all.entries()) {
      await standbys[i]?.stop();
      standbys[i] = register(instance);
      await sleep(500);
    }
    const running = work.turns.filter(({ signal }) => !signal.aborted);
    expect(running).toHaveLength(1);
    const starts = work.turns.length;
    running[0]?.end();
    await sleep(500);
    await standbys[0]?.stop();
    register(all[0]);
    await sleep(2000);
    expect(work.turns).toHaveLength(starts);
  });

  test.each<[string, number, (job: LockContext) => unknown]>([
    ['resolves without reading its signal', 1, () => sleep(1000)],
    ['has read its signal', 2, ({ signal }) => sleep(signal.aborted ? 0 : 1000)],
    ['returns an Observable', 2, () => defer(() => sleep(1000))],
  ])('that %s during a graceful stop starts %i times', async (_, expected, work) => {
    const all = await instances();
    await untilQueuesAreSupported(all);
    const [schedule, starts] = [soon(), [] as Instance[]];
    for (const instance of all)
      instance.coordinator.every(schedule, 'report', (job) => {
        starts.push(instance);
        return work(job);
      });
    await eventually(() => expect(starts).toHaveLength(1));
    await starts[0]?.node.stop();
    await sleep(4000);
    expect(starts).toHaveLength(expected);
  });

  test.each([
    ['every day', 'UTC', /the schedule is "every day" in time zone "UTC"/],
    ['0 3 * * *', 'Mars/Olympus', /in time zone "Mars\/Olympus"/],
  ])('is refused if it is %s in %s', async (schedule, timezone, message) => {
    const [a] = await instances();
    expect(() => a.coordinator.every(schedule, 'x', () => {}, { timezone })).toThrow(message);
  });
});

test('work does not start if the lease expired before the grant arrived', async () => {
  fakeClocks();
  const group = new FakeGroup(new LockTableV2());
  /** Creates a coordinator whose first reply is late by `delayMs`. */
  const coordinator = (name: string, delayMs: number): Coordinator => {
    const [late, prompt] = [group.client({ back: delayMs }), group.client()];
    let calls = 0;
    const submit: typeof prompt.submit = (command) => (calls++ === 0 ? late : prompt).submit(command);
    return new Coordinator(new LockClient({ ...prompt, submit }, name), silentLogger);
  };
  const steps: string[] = [];
  const run = (name: string, delayMs: number) => {
    const work = async (): Promise<void> => {
      steps.push(`${name} starts`);
      await sleep(1000);
      steps.push(`${name} ends`);
    };
    return coordinator(name, delayMs).lock('x', work, { lease: 300 });
  };
  const slow = run('slow', 700);
  await vi.advanceTimersByTimeAsync(10);
  const both = Promise.all([slow, run('quick', 1)]);
  await vi.advanceTimersByTimeAsync(5000);
  await both;
  expect(steps).toEqual(['quick starts', 'quick ends', 'slow starts', 'slow ends']);
});

describe('on a machine that may be suspended', () => {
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

  test('a lock is released in the background if its call has failed with an unknown outcome', async () => {
    const group = new FakeGroup(new LockTableV2());
    const client = group.client();
    let hasFailed = false;
    const submit: typeof client.submit = async (command) => {
      const result = await client.submit(command);
      if (command.do !== 'acquire') return result;
      const unknown: Error = new UnknownOutcomeError('no answer', () =>
        from(sleep(1000)).pipe(concatMap(() => (hasFailed ? of(result) : throwError(() => unknown)))),
      );
      throw unknown;
    };
    const call = outcome(coordinatorOn(group, 'a', { ...client, submit }).lock('x', () => {}, { lease: 60_000, timeout: 100 }));
    void call.then(() => (hasFailed = true));
    await advance(10_000);
    expect(await call).toBeInstanceOf(UnknownOutcomeError);
    expect([group.submitted.map((command) => command.do), group.holder('lock/x')]).toEqual([['acquire', 'release'], undefined]);
  });
});
