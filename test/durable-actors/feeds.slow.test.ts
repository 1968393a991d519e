import { backupCopy, colocated, MemoryStorage, memoryStorage, restoreNode } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { calm } from '@synod/core/simulation';
import { actorContext, DurableActor, type DurableActorsOptions, durableActors, type HistoryItem, history } from '@synod/durable-actors';
import { describe, expect, test } from 'vitest';
import { follow } from '../support/follow.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { ActorCluster } from './actor-cluster.js';

const LONG = { deadline: 120_000 };
const NODES = ['a', 'b', 'c'];
const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

const start = (options: Omit<DurableActorsOptions, 'actors'> = {}, nodes = NODES) => {
  const starts: { node: string; attempt: number }[] = [];
  const partOf = (node: string) => {
    class Room extends DurableActor {
      state = { posts: 0, answer: '' };
      readonly events = history<unknown>(this, 'events');
      readonly ctx = actorContext(this);

      post(entry: unknown) {
        this.state.posts++;
        this.events.append(entry);
        return node;
      }
      ask(chunks: number) {
        this.ctx.startTask('answer', { onResult: 'finish', maxAttempts: 1 }).generate(chunks);
      }
      async generate(chunks: number) {
        const { attempt } = this.ctx;
        starts.push({ node, attempt });
        for (const chunk of range(chunks)) await cluster.sleep(100).then(() => this.ctx.call.post([attempt, chunk]));
        return `attempt ${attempt}`;
      }
      finish(answer: string) {
        this.state.answer = answer;
      }
    }
    return durableActors({ actors: { Room }, ...options });
  };
  const cluster = new ActorCluster(partOf, { topology: colocated(nodes), network: { ...calm, delay: between(1, 5) } });
  cluster.start('web');
  const { Room } = cluster.actors('web');
  const watch = (node: string) => {
    const items: HistoryItem<unknown>[] = [];
    cluster
      .actors(node)
      .Room.history$('r', 'events')
      .subscribe((item) => items.push(item));
    return { items, entries: () => items.map(({ entry }) => entry) };
  };
  const answered = async (): Promise<string | undefined> => {
    const state = follow(Room.state$('r'));
    await cluster.until(() => Boolean(state.value?.answer));
    return state.value?.answer;
  };
  return { cluster, partOf, starts, Room, room: Room('r', LONG), watch, answered };
};

test.each(['web', 'b'])('subscribers on node %s that are up to date receive every post and state without a read', async (node) => {
  const { cluster, room, watch } = start();
  await room.post(0);
  const watchers = range(20).map(() => watch(node));
  const states: unknown[] = [];
  cluster
    .actors(node)
    .Room.state$('r')
    .subscribe((state) => states.push(state?.posts));
  await cluster.sleep(1000);
  const reads = () => cluster.running.flatMap((id) => cluster.node(id).measures().counts).filter(({ name }) => name.startsWith('reads.'));
  const before = reads();
  for (const post of range(20)) await room.post(post + 1).then(() => cluster.sleep(100));
  await cluster.sleep(5000);
  expect(watchers.map(({ entries }) => entries())).toEqual(watchers.map(() => range(21)));
  expect(states).toEqual(range(21).map((post) => post + 1));
  expect(before).not.toEqual([]);
  expect(reads()).toEqual(before);
});

test('every subscriber receives each entry once and in order, although updates are lost or repeated, and hosts fail', async () => {
  const { cluster, room, watch } = start({ log: { snapshot: { slots: 5 }, tail: 2 } });
  const owner = await room.post(0);
  const [other, third] = NODES.filter((node) => node !== owner) as [string, string];
  const watchers = ['web', other, third].map(watch);
  let updates = 0;
  cluster.intercept = ({ items, deliver }) => {
    if (!items.some(({ kind }) => kind === 'update')) return true;
    if (++updates % 3 === 0) void cluster.sleep(300).then(deliver);
    return updates % 4 > 0;
  };
  const faults = [() => cluster.crash(owner), () => cluster.start(owner), () => cluster.isolate(other), () => cluster.network.heal()];
  let posts = 1;
  for (const fault of faults) {
    fault();
    for (const _ of range(15)) await room.post(posts++).then(() => cluster.sleep(200));
  }
  await cluster.sleep(3000);
  expect(watchers.map(({ entries }) => entries())).toEqual(watchers.map(() => range(posts)));
});

test('the subscribers of a node whose link to the leader is broken move to another host', async () => {
  const { cluster, watch } = start();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const watcher = watch(follower);
  await cluster.sleep(3000);
  cluster.network.partition([leader], [follower]);
  for (const post of range(3)) await cluster.actors(leader).Room('r', LONG).post(post);
  await cluster.sleep(6000);
  expect(watcher.entries()).toEqual(range(3));
});

test.each([
  ['a member', ['c'], NODES],
  ['a client node', ['web'], NODES],
  ['a minority of two idle members', ['d', 'e'], [...NODES, 'd', 'e']],
])('streams with a timeout fail once %s has been cut off for that long, and others wait', async (_, cut, nodes) => {
  const { cluster, room, watch } = start({}, nodes);
  const { Room } = cluster.actors(cut[0] as string);
  const options = { timeout: 10_000 };
  const [patient, iterator] = [watch(cut[0] as string), Room.history('r', 'events', options)];
  const streams: { error?: unknown }[] = [follow(Room.history$('r', 'events', options)), follow(Room.state$('r', options)), {}];
  iterator.next().catch((error) => (streams[2] = { error }));
  const errorsAfter = async (ms: number) => cluster.sleep(ms).then(() => streams.map(({ error }) => (error as { code?: string })?.code));
  const others = [...nodes, 'web'].filter((node) => !cut.includes(node));
  for (const _ of range(2)) {
    await cluster.sleep(12_000);
    cluster.network.partition(cut, others);
    await cluster.sleep(6000);
    cluster.network.heal();
  }
  await cluster.sleep(4000);
  cluster.network.partition(cut, others);
  expect(await errorsAfter(9900)).toEqual([undefined, undefined, undefined]);
  expect(await errorsAfter(1200)).toEqual(['UNAVAILABLE', 'UNAVAILABLE', 'UNAVAILABLE']);
  await expect(Room.history('r', 'events', { limit: 5 }).next()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  cluster.network.heal();
  await room.post('after');
  await cluster.until(() => patient.items.length === 1);
});

test('a restored cluster has the histories, and refuses the cursors of the old one', async () => {
  const { cluster, partOf, room, watch } = start();
  const watcher = watch('a');
  for (const post of range(3)) await room.post(post);
  const chunks: Uint8Array[] = [];
  for await (const chunk of cluster.node('a').backup()) chunks.push(chunk);

  const [part, storage, topology] = [partOf('z'), new MemoryStorage(), colocated(['z'])];
  await restoreNode({ self: 'z', name: 'next', cluster: topology }, [backupCopy('backup', () => chunks)], memoryStorage(storage), part);
  const restored = new VirtualCluster({ topology, parts: [part], seed: 2 });
  restored.storages.set('z', storage);
  const { Room } = restored.startAll(['z'], { name: 'next' }).node('z').of(part);
  const [all, resumed] = [follow(Room.history$('r', 'events')), follow(Room.history$('r', 'events', { after: watcher.items[0]?.cursor }))];
  restored.run(1000);
  expect([all.value?.entry, resumed.error]).toMatchObject([2, { code: 'HISTORY_RESET' }]);
});

describe('a task', () => {
  test.each(['is cut off', 'stops'])(
    'whose node %s starts again elsewhere, without a failure, and only that start continues',
    async (fault) => {
      const { cluster, starts, room, watch, answered } = start({ drainTimeout: 500 });
      const watcher = watch('web');
      await room.ask(20);
      await cluster.until(() => watcher.items.length >= 3);
      const { node } = starts[0] as { node: string };
      if (fault === 'stops') await cluster.stopGracefullyAsync(node);
      else void cluster.sleep(6000).then(cluster.isolate(node));
      expect(await answered()).toBe('attempt 2');
      await cluster.sleep(6000);
      expect(starts.map(({ attempt }) => attempt)).toEqual([1, 2]);
      const firstChunks = watcher.items.length - 20;
      expect(watcher.entries()).toEqual([...range(firstChunks).map((chunk) => [1, chunk]), ...range(20).map((chunk) => [2, chunk])]);
    },
  );

  test('does not delay the stop of a cluster, in which no host would accept its calls', async () => {
    const { cluster, starts, room } = start();
    await room.ask(20);
    await cluster.until(() => starts.length === 1);
    const stoppingAt = cluster.scheduler.now();
    await Promise.all(NODES.map((node) => cluster.stopGracefullyAsync(node)));
    expect(cluster.scheduler.now() - stoppingAt).toBeLessThan(15_000);
  });

  test('that meets two crashes runs beside the others that met them', async () => {
    const { cluster, starts, Room } = start();
    await Promise.all(range(9).map((i) => Room(`r${i}`, LONG).ask(3000)));
    for (const round of [1, 2]) {
      await cluster.until(() => starts.length === 9 * round);
      for (const node of NODES) cluster.restart(node);
    }
    await cluster.sleep(12_000);
    expect(starts.filter(({ attempt }) => attempt === 3)).toHaveLength(9);
  });

  test('stays on its node when the owner of its actor returns', async () => {
    const { cluster, starts, room, answered } = start();
    const owner = await room.post('first');
    await cluster.stopGracefullyAsync(owner);
    await room.ask(40);
    await cluster.until(() => starts.length === 1);
    cluster.start(owner);
    expect([await answered(), await room.post('last')]).toEqual(['attempt 1', owner]);
  });
});
