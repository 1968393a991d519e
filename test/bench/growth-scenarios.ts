import { replicated, topology } from '@synod/core';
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
  { name: 'groups, adding a node', size: 10, measure: async (size) => (await addNodeTo(size)).receivedBy() },
  { name: 'groups, adding a node, to a client of one', size: 4, measure: async (size) => (await addNodeTo(size)).receivedBy('web') },
];
