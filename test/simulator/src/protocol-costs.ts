import { type Choice, type Counters, evenly, groupOf as groupFor, ONE_WAY, quantile, RegionCluster } from '@synod/playground/regions';

const CHOICES = {
  multiPaxos: { protocol: 'multiPaxos' },
  fastPaxos: { protocol: 'fastPaxos' },
  epaxos: { protocol: 'epaxos' },
  speculativePaxos: { protocol: 'speculativePaxos' },
  'speculativePaxos (broker)': { protocol: 'speculativePaxos' },
} as const satisfies Readonly<Record<string, Choice>>;
export type Compared = keyof typeof CHOICES;
export const groupOf = (protocol: Compared): Counters => groupFor(CHOICES[protocol]);
export const COMPARED = Object.keys(CHOICES) as Compared[];

/** The costs of a protocol on an otherwise idle network. */
export interface Costs {
  /** The median command latency in message delays, at the leader or fastest node, and at the other nodes. */
  readonly best: number;
  readonly others: number;
  /** The latency at the other nodes while all nodes write the same key concurrently. */
  readonly contended: number;
  /** The cluster-wide cost per command of a single caller that is not at the leader. */
  readonly frames: number;
  readonly syncs: number;
  /** The longest wait in ms for callers at the other nodes when any one machine crashes. */
  readonly outage: number;
}

const delays = (waits: readonly number[]): number => quantile(waits, 0.5) / ONE_WAY;

export const costsOf = (protocol: Compared, size: number): Costs => {
  const nodes = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].slice(0, size);
  const start = (): RegionCluster => new RegionCluster(evenly(nodes, protocol === 'speculativePaxos (broker)'), CHOICES[protocol]);
  const cluster = start();
  const own = (node: string): string => node;
  const alone = nodes.map((node) => ({ node, delays: delays(cluster.runClients([node], own).get(node) ?? []) }));
  const [first, ...rest] = alone.toSorted((one, other) => one.delays - other.delays) as [(typeof alone)[0], ...typeof alone];
  const cost = cluster.costPerWriteAt(rest[0]?.node as string);
  const contended = cluster.runClients(nodes, () => 'everybody');
  return {
    best: first.delays,
    others: quantile(
      rest.map((each) => each.delays),
      0.5,
    ),
    contended: delays(rest.flatMap(({ node }) => contended.get(node) ?? [])),
    ...cost,
    outage: Math.max(...nodes.flatMap((node) => [...start().measureOutage(node, own).values()])),
  };
};
