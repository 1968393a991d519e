import { group, multiPaxos, type StateMachine, stateMachine, type Tracing, tracing } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { ExecutionBatcher } from '../../../../../packages/core/src/consensus/multi-paxos/learner/execution-batcher.js';
import { LAG_PERMIT_INTERVAL_MS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/stream-limits.js';
import { type Entry, EntryType } from '../../../../../packages/core/src/replication/log/entry.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';
import { entryOf } from '../../fixtures.js';

const STREAM_COMMANDS = 140;
const MINUTE_MS = 60_000;
const ROUND_TRIP_MS = 0.2;
/** A write, a sync, and one tick of the virtual clock. */
const DURABLE_WRITE_MS = 0.221;

/** Three nodes with a counter. The leader has a lone caller, whose commands take about 1.5 ms. */
const start = (options: { readonly retry?: number } = {}, level: Tracing = 'off', syncMs = 0.2) => {
  const counts = new Map<string, number>();
  const observed = new Set<string>();
  const counterAt = (id: string) =>
    group(
      'counter',
      multiPaxos(options),
      stateMachine(
        (): StateMachine<number, number, null, number> => ({
          apply: (by) => counts.set(id, (counts.get(id) ?? 0) + by).get(id) as number,
          query: () => counts.get(id) ?? 0,
          snapshot: () => [new TextEncoder().encode(String(counts.get(id) ?? 0))],
          restore: (chunks) => void counts.set(id, Number(Buffer.concat([...chunks]).toString())),
          isObserved: () => observed.has(id),
        }),
      ),
    );
  const groups = new Map(['a', 'b', 'c'].map((id) => [id, counterAt(id)]));
  const cluster = new VirtualCluster({
    parts: (id) => [groups.get(id)!, tracing(level)],
    network: { ...calm, delay: always(ROUND_TRIP_MS / 2) },
    disk: { read: always(0.02), write: always(0.02), sync: always(syncMs), name: always(0.02) },
  }).startAll();
  const leader = cluster.leader();
  const clientAt = (id: string) => cluster.node(id).of(groups.get(id)!);
  /** Returns by how many commands the replica of a node trails the leader's. */
  const lagOf = (id: string): number => (counts.get(leader) ?? 0) - (counts.get(id) ?? 0);
  const followers = cluster.running.filter((id) => id !== leader);
  /** Submits commands one by one, and returns the max lag of each follower. */
  const stream = async (commands = STREAM_COMMANDS): Promise<number[]> => {
    let lags = followers.map(() => 0);
    for (let i = 0; i < commands; i++) {
      await cluster.settle(clientAt(leader).submit(1));
      lags = followers.map((id, at) => Math.max(lags[at]!, lagOf(id)));
    }
    return lags;
  };
  /** Returns the virtual time in ms that a call takes. */
  const timed = async (call: Promise<unknown>): Promise<number> => {
    const before = cluster.scheduler.micros;
    await cluster.settle(call);
    return (cluster.scheduler.micros - before) / 1000;
  };
  return { cluster, leader, followers, observed, counts, clientAt, lagOf, stream, timed };
};

describe('during a sustained stream of lone commands,', () => {
  test('followers execute in batches, a spare gets fewer frames, and all catch up when the stream ends', async () => {
    const { cluster, followers, lagOf, stream } = start();
    const framesOf = async (commands: number): Promise<number> => {
      const before = cluster.network.counts.sent;
      await stream(commands);
      return (cluster.network.counts.sent - before) / commands;
    };
    expect(await stream(10)).toEqual([1, 1]);
    expect(await framesOf(20)).toBeGreaterThanOrEqual(4);
    await stream();
    expect(await framesOf(50)).toBeLessThan(3);
    for (const lag of await stream(20)) expect(lag).toBeGreaterThan(2);
    cluster.run(50);
    expect(followers.map(lagOf)).toEqual([0, 0]);
  });

  test('a spare gets fewer frames on slow disks too, and a silent acceptor then delays one command by twice the usual time', async () => {
    for (const at of [0, 1]) {
      const { cluster, leader, followers, clientAt, stream, timed } = start({}, 'off', 6);
      await stream();
      const before = cluster.network.counts.sent;
      await stream(50);
      expect((cluster.network.counts.sent - before) / 50).toBeLessThan(3.7);
      const usualMs = await timed(clientAt(leader).submit(1));
      cluster.isolate(followers[at]!);
      const durations: number[] = [];
      for (let i = 0; i < 20; i++) durations.push(await timed(clientAt(leader).submit(1)));
      expect(Math.max(...durations)).toBeLessThan(3.5 * usualMs);
      expect(durations.filter((ms) => ms > 2 * usualMs).length).toBeLessThanOrEqual(1);
    }
  });

  test('batching resumes right after a pause', async () => {
    const { cluster, stream } = start();
    await stream(2 * STREAM_COMMANDS);
    cluster.run(1000);
    const before = cluster.network.counts.sent;
    await stream(50);
    expect((cluster.network.counts.sent - before) / 50).toBeLessThan(2.6);
  });

  test.each([300, 60])('a spare never fetches the delayed slots, with a retry interval of %i ms', async (retry) => {
    const { cluster, leader, followers, clientAt, stream } = start({ retry }, 'messages');
    await stream(2 * STREAM_COMMANDS);
    const kinds = new Set<string | undefined>();
    for (const id of followers)
      cluster.node(id).trace$.subscribe(({ message }) => kinds.add((message as { kind: string } | undefined)?.kind));
    let maxLag = 0;
    // After a pause, the spare receives a single delayed slot, which its learner defers although it knows that it lags.
    for (const pauseMs of [...Array(30).fill(2), 20, 2, 20, 2, 2, 20, 2, 2, 2, 20]) {
      maxLag = Math.max(maxLag, ...(await stream(1)));
      // A read at the leader announces the commit index to the spare too.
      await cluster.settle(clientAt(leader).query(null));
      cluster.run(pauseMs);
    }
    expect(maxLag).toBeGreaterThan(2);
    expect(kinds).toContain('accept');
    expect(kinds).not.toContain('synod:catchUpRequest');
  });

  test.each([0, 1])('reads at follower %i take as long as without a stream', async (at) => {
    const { followers, clientAt, stream, timed } = start();
    const read = () => timed(clientAt(followers[at]!).query(null));
    await stream(3);
    const usualMs = await read();
    const fresh = start();
    const readInStream = () => fresh.timed(fresh.clientAt(fresh.followers[at]!).query(null));
    await fresh.stream();
    // The first read at a spare may wait for its disk, but concurrently with the confirmation of the leader.
    expect(await readInStream()).toBeLessThanOrEqual(Math.max(usualMs, ROUND_TRIP_MS + DURABLE_WRITE_MS));
    for (const commands of [1, 7, 2 * STREAM_COMMANDS]) {
      await fresh.stream(commands);
      expect(await readInStream()).toBeLessThanOrEqual(usualMs);
    }
    for (const pauseMs of [2000, 4900, 5100, MINUTE_MS])
      for (const commands of [3, 2 * STREAM_COMMANDS]) {
        await fresh.cluster.settle(fresh.cluster.sleep(pauseMs));
        await fresh.stream(commands);
        expect(await readInStream(), `${commands} commands after ${pauseMs} ms`).toBeLessThanOrEqual(usualMs);
      }
  });

  test.each([0, 1])('follower %i keeps up while its state machine is observed', async (at) => {
    const { followers, observed, stream } = start();
    observed.add(followers[at]!);
    await stream();
    const lags = await stream(20);
    expect(lags[at]).toBe(1);
    expect(lags[1 - at]).toBeGreaterThan(2);
  });

  test.each([0, 1])('follower %i keeps up with bursts of commands once it is observed', async (at) => {
    const { cluster, followers, observed, stream } = start();
    const burst = async (): Promise<number> => {
      cluster.run(200);
      return (await stream(20))[at]!;
    };
    await stream(2 * STREAM_COMMANDS);
    for (let i = 0; i < 15; i++) await burst();
    observed.add(followers[at]!);
    await burst();
    expect([await burst(), await burst()]).toEqual([1, 1]);
  });

  test.each([0, 1])('follower %i keeps up while a change feed waits there', async (at) => {
    const { cluster, followers, clientAt, stream } = start();
    await stream();
    const subscription = clientAt(followers[at]!).changes$().subscribe();
    // The feed starts with a read, which alone makes the replica keep up for a while.
    for (let i = 0; i < 11; i++) await cluster.settle(cluster.sleep(MINUTE_MS));
    await stream();
    expect((await stream(20))[at]).toBe(1);
    subscription.unsubscribe();
  });

  test('a follower executes its deferred slots without any further message', async () => {
    const { cluster, leader, followers, counts, lagOf, stream } = start();
    await stream();
    for (let i = 0; i < STREAM_COMMANDS && Math.min(...followers.map(lagOf)) < 3; i++) await stream(1);
    expect(Math.min(...followers.map(lagOf))).toBeGreaterThanOrEqual(3);
    cluster.crash(leader).run(40);
    expect(Math.max(...followers.map((id) => counts.get(id)!))).toBe(counts.get(leader)! - 1);
  });

  test('a silent acceptor delays one command by 5 ms, and is then replaced by the spare', async () => {
    for (const at of [0, 1]) {
      const { cluster, leader, followers, clientAt, stream, timed } = start();
      await stream();
      cluster.isolate(followers[at]!);
      const durations: number[] = [];
      for (let i = 0; i < 20; i++) durations.push(await timed(clientAt(leader).submit(1)));
      expect(durations.filter((ms) => ms > 2).length).toBeLessThanOrEqual(1);
      expect(Math.max(...durations)).toBeLessThan(7);
    }
  });
});

describe('a batcher in a sustained stream', () => {
  type Arguments = ConstructorParameters<typeof ExecutionBatcher>;

  /** Returns a batcher on node a that has just deferred one slot. Executing a batch takes `batchMs`. */
  const streaming = (batchMs = 0) => {
    const clock = { now: 0 };
    const sent: string[] = [];
    const replica = { next: 0, changes: {}, chain: {}, isObserved: false };
    const batcher = new ExecutionBatcher(
      { self: { node: 'a' }, now: () => clock.now, address: (_: string, node: string) => ({ node }) } as Arguments[0],
      {
        startTimer: () => {},
        send: ({ node }: { node: string }, { kind }: { kind: string }) => sent.push(`${kind} to ${node}`),
      } as unknown as Arguments[1],
      { mayLead: ['a', 'b'] },
      replica as Arguments[3],
      {
        execute: (first, entries) => {
          replica.next = first + entries.length;
          clock.now += batchMs;
        },
        check: () => {},
      },
    );
    while (replica.next < STREAM_COMMANDS && !batcher.defers(replica.next, [entryOf('x')])) replica.next++;
    return { batcher, clock, replica, sent };
  };

  test.each<[string, number, Partial<Entry>, boolean]>([
    ['the next command', 1, {}, true],
    ['a command after a gap', 2, {}, false],
    ['a command whose reply this learner sends', 1, { learner: 'a' }, false],
    ['a large command', 1, { payload: new Uint8Array(1024) }, false],
    ['an entry of the protocol', 1, { type: EntryType.Settled }, false],
  ])('is offered %s', (_, offset, fields, isDeferred) => {
    const { batcher, replica } = streaming();
    expect(batcher.defers(replica.next + offset, [{ ...entryOf('x'), ...fields }])).toBe(isDeferred);
  });

  test('renews its permit periodically, and revokes it once when the replica is awaited', () => {
    const { batcher, clock, replica, sent } = streaming();
    for (; clock.now <= LAG_PERMIT_INTERVAL_MS; clock.now++) batcher.defers(replica.next, [entryOf('x')]);
    batcher.markAwaited();
    batcher.markAwaited();
    batcher.defers(replica.next, [entryOf('x')]);
    expect(sent).toEqual(['synod:followerPermitsLag to b', 'synod:followerPermitsLag to b', 'synod:followerMustKeepUp to b']);
  });

  test('revokes its permit even if the slot that finds the replica awaited is late', () => {
    const { batcher, clock, replica, sent } = streaming();
    clock.now += 100;
    replica.isObserved = true;
    batcher.defers(replica.next + 1, [entryOf('x')]);
    expect(sent.at(-1)).toBe('synod:followerMustKeepUp to b');
  });

  test('pauses after a slow batch, for 50 times its duration', () => {
    const { batcher, clock, replica } = streaming(2);
    batcher.flush();
    while (clock.now < 200 && !batcher.defers(replica.next, [entryOf('x')])) clock.now++;
    expect(clock.now).toBe(100);
  });
});
