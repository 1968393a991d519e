import { Coordinator, type Grant, type Held, LockClient, type QueueCommand, type QueueResult } from '@synod/coordination';
import { type StateMachine, silentLogger, UnknownOutcomeError } from '@synod/core';
import { defer } from 'rxjs';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { WATCH } from '../../packages/core/src/replication/watchable.js';
import { type Delays, FakeGroup } from './fake-group.js';
import { fakeClocks } from './fake-timers.js';

const LEASE = 10_000;

beforeEach(fakeClocks);

/** Creates a lock client whose `acquire` records its outcome. */
const instance = (group: FakeGroup, holder: string, delays?: Delays) => {
  const client = new LockClient(group.client(delays), holder);
  const acquire = (options: { readonly timeout?: number; readonly signal?: AbortSignal; readonly lease?: number } = {}) => {
    const asked = { grant: undefined as Grant | undefined, at: undefined as number | undefined, error: undefined as unknown };
    void client.acquire('x', { lease: LEASE, ...options }).then(
      (grant) => Object.assign(asked, { grant, at: Date.now() }),
      (error) => Object.assign(asked, { error, at: Date.now() }),
    );
    return asked;
  };
  return { client, acquire };
};

const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms);

/** Releases a lock, which takes 2 ms. */
const release = async ({ client }: { readonly client: LockClient }, grant: Grant): Promise<void> => {
  const released = client.release(grant);
  await advance(2);
  expect(await released).toBe(true);
};

/** `a` has the lock, and `b` waits for it. */
const held = async (delays?: Delays) => {
  const group = new FakeGroup(new LockTableV2());
  const [a, b] = [instance(group, 'a'), instance(group, 'b', delays)];
  const first = a.acquire();
  await advance(10);
  return { group, a, b, first: first.grant! };
};

describe('a waiter for a lock', () => {
  test('acquires it right after its release, however long it has waited', async () => {
    const { group, a, b, first } = await held();
    const waits = b.acquire();
    await advance(5_555);
    expect(waits.at).toBeUndefined();
    const released = Date.now();
    void a.client.release(first);
    await advance(100);
    expect(waits.at! - released).toBeLessThanOrEqual(3);
    // The grant does not outlast the lease in the table.
    const left = (await group.client().query('x'))!.until - Date.now();
    expect(waits.grant!.until - performance.now()).toBeLessThanOrEqual(left);
    expect(waits.grant!.until - performance.now()).toBeGreaterThan(0.3 * LEASE);
  });

  test('acquires it if the watch reports its turn before the reply that queued it arrives', async () => {
    const { a, b, first } = await held({ back: 500 });
    const waits = b.acquire();
    // Another caller of the same instance already waits, so the instance watches the lock.
    const before = b.acquire();
    await advance(2);
    await release(a, first);
    await advance(600);
    const grant = waits.grant ?? before.grant;
    expect(grant).toBeDefined();
    const asked = Date.now();
    void b.client.release(grant!);
    await advance(600);
    expect([waits, before].map(({ grant }) => grant?.token)).toEqual([expect.any(Number), expect.any(Number)]);
    expect(Math.max(waits.at!, before.at!) - asked).toBeLessThan(510);
  });

  test('acquires it soon after the lease of a dead holder expires', async () => {
    const { b } = await held();
    const waits = b.acquire();
    await advance(LEASE + 50);
    expect(waits.grant).toBeDefined();
  });

  test('leaves the queue when it aborts, so that later waiters are not delayed', async () => {
    const { group, a, b, first } = await held();
    const bored = new AbortController();
    const waits = b.acquire({ signal: bored.signal });
    const behind = instance(group, 'c').acquire();
    await advance(1_000);
    bored.abort(new Error('bored'));
    await advance(0);
    expect(waits.error).toEqual(new Error('bored'));
    await advance(10);
    await release(a, first);
    await advance(3);
    expect(behind.grant).toBeDefined();
  });

  test.each([0, 1, 2, 3, 4, 5])(
    'releases it if it aborts %i ms after the previous release, when the lock may just have been granted',
    async (ms) => {
      const { group, a, b, first } = await held();
      const bored = new AbortController();
      const waits = b.acquire({ signal: bored.signal });
      await advance(1_000);
      void a.client.release(first);
      await advance(ms);
      bored.abort(new Error('bored'));
      await advance(10);
      // Either the waiter acquired the lock before it aborted, or the lock is free.
      if (waits.grant !== undefined) await release(b, waits.grant);
      expect(waits.grant === undefined).toBe(waits.error !== undefined);
      expect(group.holder('x')).toBeUndefined();
    },
  );

  test.each([0, 1, 2])('releases it if it aborts %i ms after its request, before the reply', async (ms) => {
    const group = new FakeGroup(new LockTableV2());
    const { acquire } = instance(group, 'a');
    const bored = new AbortController();
    const asked = acquire({ signal: bored.signal });
    await advance(ms);
    bored.abort(new Error('bored'));
    await advance(0);
    if (ms < 2) expect(asked.error).toEqual(new Error('bored'));
    await advance(10);
    if (asked.grant === undefined) expect(group.holder('x')).toBeUndefined();
  });

  test.each([998, 999, 1_000, 1_001, 1_002])(
    'acquires it or leaves it free, if its timeout coincides with a release after %i ms',
    async (ms) => {
      const { group, a, b, first } = await held();
      const waits = b.acquire({ timeout: 1_000 });
      await advance(ms);
      void a.client.release(first);
      await advance(20);
      expect(waits.at).toBeDefined();
      expect(group.holder('x')).toBe(waits.grant && 'b');
    },
  );

  test('keeps its queue position indefinitely, and its instance renews all positions in one command', async () => {
    const { group, a, b } = await held();
    const renewal = a.client.renew({ lock: 'x', token: 1, until: 0 }, 86_400_000);
    const all = Array.from({ length: 20 }, () => b.acquire());
    await advance(60_000);
    await release(a, (await renewal)!);
    await advance(5);
    expect(all.map(({ grant }) => grant !== undefined)).toEqual([true, ...Array(19).fill(false)]);
    const stays = group.submitted.filter((command) => command.do === 'stay');
    expect(stays.length).toBeGreaterThanOrEqual(60_000 / LEASE);
    expect(stays.length).toBeLessThanOrEqual(20);
  });

  test('acquires it within a second if the protocol has no change feed', async () => {
    const { group, a, first } = await held();
    const client = { ...group.client(), [WATCH]: undefined };
    let grant: Grant | undefined;
    void new LockClient(client, 'b').acquire('x', { lease: LEASE }).then((got) => (grant = got));
    await advance(5_000);
    await release(a, first);
    await advance(1_000);
    expect(grant).toBeDefined();
  });

  test('ignores a grant that has expired when its notification arrives', async () => {
    const { group, a, b, first } = await held();
    // The waiter cannot renew its position, and its watch is delayed.
    const client = group.client({ watch: 1.2 * LEASE });
    let isCut = false;
    const submit: typeof client.submit = (command) => (isCut ? new Promise(() => {}) : client.submit(command));
    const cut = new LockClient({ ...client, submit, query: () => new Promise(() => {}) }, 'cut');
    let grant: Grant | undefined;
    void cut.acquire('x', { lease: LEASE }).then((got) => (grant = got));
    await advance(100);
    isCut = true;
    await release(a, first);
    const other = b.acquire({ lease: 10 * LEASE });
    expect(group.holder('x')).toBe('cut');
    await advance(1.1 * LEASE);
    isCut = false;
    expect(other.grant).toBeDefined();
    await advance(LEASE);
    expect([group.holder('x'), grant]).toEqual(['b', undefined]);
    await release(b, other.grant!);
    await advance(2 * LEASE);
    expect(grant).toBeDefined();
  });

  test('watches it only while its instance has, or recently had, a waiter', async () => {
    const { group, a, b, first } = await held();
    expect(group.isWatched).toBe(false);
    const waits = b.acquire();
    await advance(100);
    expect(group.isWatched).toBe(true);
    await release(a, first);
    await advance(100);
    await release(b, waits.grant!);
    await advance(6_000);
    expect(group.isWatched).toBe(false);
  });

  test.each([
    ['is free', undefined],
    ['goes to the next run', 1000],
  ])('stops waiting for a run as soon as that is done and the lock %s', async (_, nextRunMs) => {
    const group = new FakeGroup(new LockTableV2());
    const [a, b, run] = [instance(group, 'a'), instance(group, 'b'), Date.now() - 5000];
    const first = a.client.acquireRun('job', run, { lease: LEASE });
    await advance(10);
    const outcomes: unknown[] = [];
    void b.client.acquireRun('job', run, { lease: LEASE }).then((outcome) => outcomes.push(outcome));
    await advance(10);
    if (nextRunMs !== undefined) void a.client.acquireRun('job', run + nextRunMs, { lease: LEASE });
    await advance(2000);
    void a.client.release((await first) as Grant, 5000, run);
    await advance(10);
    expect([outcomes, group.holder('job')]).toEqual([[undefined], nextRunMs && 'a']);
  });

  test('is queued only once if the reply to its request is lost', async () => {
    const { group, a, first } = await held();
    const client = group.client();
    let losses = 1;
    const submit = async (command: QueueCommand): Promise<QueueResult> => {
      const result = client.submit(command);
      if (losses-- <= 0) return result;
      await result;
      throw new UnknownOutcomeError<QueueResult>('no answer', () => defer(() => result));
    };
    const b = new LockClient({ ...client, submit }, 'b');
    const grant = b.acquire('x', { lease: LEASE });
    await advance(500);
    expect(group.table.query('x')).toMatchObject({ waiting: 1 });
    await release(a, first);
    await advance(5);
    await release({ client: b }, (await grant)!);
    expect(group.holder('x')).toBeUndefined();
  });
});

test('a caller that waited before all nodes supported queues is queued as soon as they do', async () => {
  const old = new LockTable();
  const group = new FakeGroup(old as unknown as StateMachine<QueueCommand, QueueResult, string, Held | null>);
  const [a, b, c] = ['a', 'b', 'c'].map((holder) => instance(group, holder)) as [
    ReturnType<typeof instance>,
    ReturnType<typeof instance>,
    ReturnType<typeof instance>,
  ];
  const first = a.acquire({ lease: 60_000 });
  await advance(10);
  const waits = [b.acquire(), c.acquire()];
  await advance(5_000);
  expect(waits.map(({ at }) => at)).toEqual([undefined, undefined]);
  const withQueues = new LockTableV2();
  withQueues.migrate(old);
  group.table = withQueues;
  await advance(2_100);
  expect(group.table.query('x')).toMatchObject({ holder: 'a', waiting: 2 });
  await release(a, first.grant!);
  await advance(5);
  expect(waits.filter(({ grant }) => grant !== undefined)).toHaveLength(1);
});

test('an instance that stops leaves all wait queues, and waits until that is committed', async () => {
  const group = new FakeGroup(new LockTableV2());
  const [a, b, c] = ['a', 'b', 'c'].map((holder) => new Coordinator(new LockClient(group.client(), holder), silentLogger)) as [
    Coordinator,
    Coordinator,
    Coordinator,
  ];
  const turns: string[] = [];
  a.singleton('mailer', () => void turns.push('a'));
  await advance(10);
  b.singleton('mailer', () => void turns.push('b'));
  const lock = b.lock('x', () => 'never', { signal: AbortSignal.abort('no need') });
  await expect(lock).rejects.toBe('no need');
  await advance(10);
  c.singleton('mailer', () => void turns.push('c'));
  await advance(5_000);
  expect(group.table.query('singleton/mailer')).toMatchObject({ holder: 'a', waiting: 2 });
  let isOver = false;
  void b.leave(60_000).then(() => (isOver = true));
  await advance(1);
  expect(isOver).toBe(false);
  await advance(5);
  expect(isOver).toBe(true);
  expect(group.table.query('singleton/mailer')).toMatchObject({ holder: 'a', waiting: 1 });
  void a.leave(60_000);
  await advance(10);
  expect(turns).toEqual(['a', 'c']);
  void c.leave(0);
  await advance(10);
});
