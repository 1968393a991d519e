import { multiPaxos, replicated } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { actorContext, DurableActor, durableActors, history } from '@synod/durable-actors';
import type { Observable } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

/** Frames and disks take no time but one tick of the virtual clock, so any longer wait is for a timer. The shortest timer has 1 ms. */
const MAX_MS = 0.5;
const INSTANT = {
  network: { ...calm, delay: always(0.001) },
  disk: { read: always(0.001), write: always(0.001), sync: always(0.001), name: always(0.001) },
};
const NODES = ['a', 'b', 'c'];
/** Enough that every node owns one. */
const KEYS = ['k0', 'k1', 'k2', 'k3', 'k4', 'k5'];
/** Pauses before a call: long enough for all short timers, or for the group to stop its heartbeats. */
const [SHORT_PAUSE_MS, LONG_PAUSE_MS] = [11, 3003];

let onArrival = (): void => {};

class Account extends DurableActor {
  state = { hits: 0, text: '' };
  readonly posts = history<string>(this, 'posts');
  readonly ctx = actorContext(this);

  write(bytes = 0) {
    this.state.text = 'x'.repeat(bytes);
    return ++this.state.hits;
  }
  async writeAsync(bytes = 0) {
    return this.write(bytes);
  }
  read() {
    return this.state.hits;
  }
  async readAsync() {
    return this.state.hits;
  }
  post() {
    this.posts.append('entry');
  }
  relay(keys: string[]) {
    if (keys[0] === undefined) onArrival();
    else this.send(Account, keys[0]).relayAsync(keys.slice(1));
  }
  async relayAsync(keys: string[]) {
    if (keys[0] === undefined) onArrival();
    else this.send(Account, keys[0]).relay(keys.slice(1));
  }
  sendFailing() {
    this.send(Account, 'k0').fail();
  }
  fail() {
    throw new Error('the mail server is down');
  }
  begin() {
    this.ctx.startTask('job').job();
  }
  async job() {
    onArrival();
  }
}

const arrival = (cause: () => unknown): Promise<unknown> =>
  Promise.all([new Promise<void>((resolve) => (onArrival = resolve)), Promise.resolve().then(cause)]);

/** Returns the virtual time in ms that `work` takes after a pause. */
const timed = async (cluster: VirtualCluster, pauseMs: number, work: () => Promise<unknown>): Promise<number> => {
  await cluster.settle(cluster.sleep(SHORT_PAUSE_MS));
  cluster.run(pauseMs - SHORT_PAUSE_MS);
  const before = cluster.scheduler.micros;
  await cluster.settle(work());
  return (cluster.scheduler.micros - before) / 1000;
};

describe.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])('on an idle cluster with %s, no timer delays', (_, protocol) => {
  const start = async () => {
    const bank = durableActors({ actors: { Account }, protocol: protocol() });
    const cluster = new VirtualCluster({ ...INSTANT, parts: [bank] }).startAll();
    const accountsAt = (id: string) => cluster.node(id).of(bank).Account;
    for (const id of NODES) await cluster.settle(Promise.all(KEYS.map((key) => accountsAt(id)(key).write())));
    return { cluster, accountsAt };
  };
  type Accounts = ReturnType<Awaited<ReturnType<typeof start>>['accountsAt']>;

  test.each<[string, (accounts: Accounts, key: string) => Promise<unknown>]>([
    ['a synchronous write', (accounts, key) => accounts(key).write()],
    ['an async write', (accounts, key) => accounts(key).writeAsync()],
    [
      'async writes of a large state',
      (accounts, key) =>
        accounts(key)
          .writeAsync(5000)
          .then(() => accounts('k0').writeAsync(5000)),
    ],
    ['a read', (accounts, key) => accounts(key).read()],
    ['an async read', (accounts, key) => accounts(key).readAsync()],
    [
      'a sequential read after a write',
      (accounts, key) =>
        accounts(key)
          .write()
          .then(() => accounts.state(key, { consistency: 'sequential' })),
    ],
    ['a chain of messages', (accounts, key) => arrival(() => accounts(key).relay(KEYS))],
    ['the start of a task', (accounts, key) => arrival(() => accounts(key).begin())],
  ])('%s', async (_, call) => {
    const { cluster, accountsAt } = await start();
    for (const [i, key] of KEYS.entries())
      for (const [j, id] of NODES.entries()) {
        const ms = await timed(cluster, i === j ? LONG_PAUSE_MS : SHORT_PAUSE_MS, () => call(accountsAt(id), key));
        expect(ms, `${key} at ${id}`).toBeLessThan(MAX_MS);
      }
  });

  test.each(['history', 'state'])('a stream of the %s', async (kind) => {
    const { cluster, accountsAt } = await start();
    for (const [i, key] of KEYS.entries())
      for (const [j, id] of NODES.entries()) {
        const stream$: Observable<unknown> = kind === 'history' ? accountsAt(id).history$(key, 'posts') : accountsAt(id).state$(key);
        const subscription = stream$.subscribe(() => onArrival());
        const change = () => accountsAt('a')(key)[kind === 'history' ? 'post' : 'write']();
        expect(await timed(cluster, i === j ? LONG_PAUSE_MS : SHORT_PAUSE_MS, () => arrival(change)), `${key} at ${id}`).toBeLessThan(
          MAX_MS,
        );
        subscription.unsubscribe();
      }
  });

  test('the change feed of a replicated value', async () => {
    const counter = replicated({ protocol: protocol(), initial: { total: 0 }, commands: { add: (value) => ++value.total } });
    const cluster = new VirtualCluster({ ...INSTANT, parts: [counter] }).startAll();
    for (const id of NODES) await cluster.settle(cluster.node(id).of(counter).add());
    for (const reader of NODES) {
      const subscription = cluster
        .node(reader)
        .of(counter)
        .changes$()
        .subscribe(() => onArrival());
      for (const writer of NODES)
        for (const pauseMs of writer === 'a' ? [LONG_PAUSE_MS, SHORT_PAUSE_MS] : [SHORT_PAUSE_MS]) {
          const ms = await timed(cluster, pauseMs, () => arrival(() => cluster.node(writer).of(counter).add()));
          expect(ms, `from ${writer} to ${reader}`).toBeLessThan(MAX_MS);
        }
      subscription.unsubscribe();
    }
  });
});

test.each(['write', 'writeAsync'] as const)('no timer delays 16 concurrent callers of %s', async (method) => {
  const bank = durableActors({ actors: { Account } });
  const cluster = new VirtualCluster({ ...INSTANT, parts: [bank] }).startAll();
  for (const id of NODES) {
    const { Account: accounts } = cluster.node(id).of(bank);
    await cluster.settle(Promise.all(KEYS.map((key) => accounts(key).write())));
    const caller = async (_: unknown, i: number): Promise<void> => {
      for (let round = 0; round < 8; round++) await accounts(`${id} ${i} ${round}`)[method]();
    };
    expect(await timed(cluster, 100, () => Promise.all(Array.from({ length: 16 }, caller))), id).toBeLessThan(1);
  }
});

test('a message that waits for a retry adds no frames to the writes of other actors', async () => {
  const bank = durableActors({ actors: { Account } });
  const cluster = new VirtualCluster({ ...INSTANT, parts: [bank] }).startAll();
  const { Account: accounts } = cluster.node(cluster.leader()).of(bank);
  const countFrames = async (): Promise<number> => {
    await cluster.settle(cluster.sleep(SHORT_PAUSE_MS));
    const before = cluster.network.counts.sent;
    for (let round = 0; round < 5; round++) for (const key of KEYS) await cluster.settle(accounts(key).write());
    return cluster.network.counts.sent - before;
  };
  await countFrames();
  const usual = await countFrames();
  await cluster.settle(accounts('k1').sendFailing());
  expect(await countFrames()).toBeLessThanOrEqual(1.05 * usual);
});
