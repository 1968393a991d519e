import { LockClient, lockTable } from '@synod/coordination';
import { group, multiPaxos, replicated, topology, watch$ } from '@synod/core';
import { expect, vi } from 'vitest';
import { fakeClocks } from '../coordination/fake-timers.js';
import { follow } from '../support/follow.js';
import { type Traffic, TrafficCounter } from '../support/traffic-counter.js';
import { VirtualCluster, type VirtualClusterOptions } from '../support/virtual-cluster.js';

export interface GrowthScenario {
  readonly name: string;
  /** The smaller of the two sizes. The other is four times as large. */
  readonly size: number;
  /** The factors by which the traffic may grow, where the manual states that it is worse than linear. */
  readonly statedGrowth?: Partial<Traffic>;
  measure(size: number): Promise<Traffic>;
}

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

const totalNamed = (name: string) => replicated({ name, initial: { total: 0 }, commands: { add: (value) => ++value.total } });

const startCluster = (options: VirtualClusterOptions): { cluster: VirtualCluster; traffic: TrafficCounter } => {
  const cluster = new VirtualCluster(options);
  const traffic = new TrafficCounter(cluster.memoryNetwork);
  return { cluster: cluster.startAll(), traffic };
};

const withReadReplicas = (count: number) => {
  const total = totalNamed('total');
  const replicas = Object.fromEntries(range(count).map((i) => [`r${i}`, ['proposer', 'learner']]));
  const { cluster, traffic } = startCluster({ topology: topology({ a: ['*'], b: ['*'], c: ['*'], ...replicas }), parts: [total] });
  cluster.run(4000);
  traffic.reset();
  return { cluster, traffic, write: () => cluster.settle(cluster.node('a').of(total).add()) };
};

/** Adds a node to `count` groups, while a client of the first group is connected. */
const addNodeTo = async (count: number): Promise<TrafficCounter> => {
  const parts = range(count).map((i) => totalNamed(`tenant${i}`));
  const { cluster, traffic } = startCluster({ parts });
  cluster.startAll(['web'], { parts: parts.slice(0, 1) });
  traffic.reset();
  cluster.start('d', { joins: true });
  let isDone = false;
  cluster
    .node('a')
    .members.change$({ add: ['d'] })
    .subscribe({ complete: () => (isDone = true) });
  cluster.runUntil(() => isDone);
  return traffic;
};

const stock = replicated({
  initial: new Map<number, number>(),
  commands: { add: (counts, item: number) => void counts.set(item, (counts.get(item) ?? 0) + 1) },
  reads: { count: (counts, item: number) => counts.get(item) ?? 0 },
});
const WRITES = 20;

/** Each client watches the items from 0 on. Counts the traffic of writes to item 0, and that of the watches' start if `countsStart`. */
const writeToWatched = async (clients: number, items: number, countsStart = false): Promise<Traffic> => {
  const { cluster, traffic } = startCluster({ parts: [stock] });
  const ids = range(clients).map((i) => `web${i}`);
  cluster.startAll(ids);
  traffic.reset();
  const watches = ids.map((id) => range(items).map((item) => follow(watch$(cluster.node(id).of(stock), 'count', item))));
  cluster.run(2000);
  if (!countsStart) traffic.reset();
  for (const _ of range(WRITES)) await cluster.settle(cluster.node('a').of(stock).add(0)).then(() => cluster.run(100));
  for (const [first, ...others] of watches) expect([first?.value, ...new Set(others.map(({ value }) => value))]).toEqual([WRITES, 0]);
  return traffic.receivedBy();
};

/** `count` clients wait for one lock. Counts the traffic of ten idle seconds, or that of a second in which the lock changes hands. */
const waitForLock = async (count: number, event: 'idle' | 'handover'): Promise<Traffic> => {
  fakeClocks();
  const locks = group('locks', multiPaxos(), lockTable());
  const { cluster, traffic } = startCluster({ parts: [locks] });
  const sleep = async (ms: number): Promise<void> => {
    for (const _ of range(ms / 20)) await vi.advanceTimersByTimeAsync(20).then(() => cluster.run(20));
  };
  const ids = range(count + 1).map((i) => `web${i}`);
  cluster.startAll(ids);
  const releases: (() => Promise<unknown>)[] = [];
  for (const id of ids) {
    const client = new LockClient(cluster.node(id).of(locks), id);
    void client.acquire('mailer', { lease: 60_000 }).then((held) => releases.push(() => client.release(held!)));
    await sleep(40);
  }
  await sleep(1000);
  traffic.reset();
  if (event === 'handover') void releases[0]?.();
  await sleep(event === 'idle' ? 10_000 : 1000);
  expect(releases).toHaveLength(event === 'idle' ? 1 : 2);
  vi.clearAllTimers();
  return traffic.receivedBy();
};

export const GROWTH_SCENARIOS: readonly GrowthScenario[] = [
  {
    name: 'read replicas, an idle minute',
    size: 4,
    async measure(size) {
      const { cluster, traffic } = withReadReplicas(size);
      cluster.run(60_000);
      return traffic.receivedBy();
    },
  },
  {
    name: 'read replicas, 20 writes in 2 s',
    size: 4,
    statedGrowth: { frames: 8, bytes: 8 },
    async measure(size) {
      const { cluster, traffic, write } = withReadReplicas(size);
      for (const _ of range(20)) await write().then(() => cluster.run(100));
      return traffic.receivedBy();
    },
  },
  {
    name: 'groups, an idle minute',
    size: 6,
    async measure(size) {
      const { cluster, traffic } = startCluster({ parts: range(size).map((i) => totalNamed(`tenant${i}`)) });
      cluster.run(4000);
      traffic.reset();
      cluster.run(60_000);
      return traffic.receivedBy();
    },
  },
  { name: 'watches, their start', size: 100, measure: (size) => writeToWatched(1, size, true) },
  { name: 'watches, 20 writes to one', size: 100, measure: (size) => writeToWatched(1, size) },
  { name: 'watching clients, 20 writes that all see', size: 5, measure: (size) => writeToWatched(size, 2) },
  { name: 'lock waiters, ten idle seconds', size: 5, measure: (size) => waitForLock(size, 'idle') },
  { name: 'lock waiters, a handover', size: 5, measure: (size) => waitForLock(size, 'handover') },
  { name: 'groups, adding a node', size: 10, measure: async (size) => (await addNodeTo(size)).receivedBy() },
  { name: 'groups, adding a node, to a client of one', size: 4, measure: async (size) => (await addNodeTo(size)).receivedBy('web') },
];
