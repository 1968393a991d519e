import { between } from '@synod/core/internal/simulation';
import { type Delay, SeededRandom } from '@synod/core/simulation';
import { nodesOf, roundTrip, type Situation } from './comparison-input.js';
import { type Contender, contendersIn, longestRoundTrip } from './protocol-configurations.js';
import { type Cost, type Deployment, evenly, quantile, RegionCluster } from './region-cluster.js';
import { keysOf, writesIn } from './workload.js';

/** The write latency in one region, in ms. */
export interface Latency {
  readonly mean: number;
  readonly median: number;
  /** The 99th percentile of the region's write latency, in ms. */
  readonly p99: number;
}

/** The write latencies of one protocol configuration with all regions up. Regions and configurations are identified by index. */
export interface LatencyResult {
  readonly contender: number;
  /** The write latency that clients see in each region, by region index; undefined for a region without writes. */
  readonly took: readonly (Latency | undefined)[];
  /** The network frames and disk syncs that one write causes if it is submitted at a node that does not lead, with no concurrent writes. */
  readonly cost: Cost;
}

/** The write latencies of one protocol configuration in a simulated run in which the node of one region crashes. */
export interface OutageResult {
  readonly contender: number;
  readonly lost: number;
  /** The longest write latency per region, in ms. `Infinity` where writes did not succeed again, and undefined for the lost region. */
  readonly longest: readonly (number | undefined)[];
}

export type Finding = LatencyResult | OutageResult;

/** The duration of a disk sync, in ms. */
const SYNC_MS = 1;
/** Simulated network jitter: the max latency of a link as a multiple of its min latency. */
const JITTER = 1.1;

const withJitter = (ms: number): Delay => between(ms, JITTER * ms);

const deploymentOf = (situation: Situation, { choice }: Contender): Deployment => {
  const nodes = nodesOf(situation);
  return {
    nodes,
    way: (from, to) => withJitter(roundTrip(situation, nodes.indexOf(from), nodes.indexOf(to)) / 2),
    sync: SYNC_MS,
    ...(choice.protocol === 'speculativePaxos' && { broker: withJitter(longestRoundTrip(situation) / 2) }),
  };
};

/**
 * Measures the network frames and disk syncs per write, on a network with uniform latency. With the regions' real latencies, heartbeats
 * sent during each write would inflate the count.
 */
const costOf = (nodes: readonly string[], { choice }: Contender): Cost => {
  const [first] = ('leaders' in choice && choice.leaders) || nodes;
  const caller = nodes.find((node) => node !== first) as string;
  return new RegionCluster(evenly(nodes, choice.protocol === 'speculativePaxos'), choice).costPerWriteAt(caller);
};

/**
 * Runs the same workloads with every protocol configuration, and yields each result: first with all regions up, and then once with each
 * region lost.
 */
export function* findingsIn(situation: Situation, contenders = contendersIn(situation)): Generator<Finding> {
  const nodes = nodesOf(situation);
  const writes = writesIn(situation);
  for (const [contender, each] of contenders.entries()) {
    const cluster = new RegionCluster(deploymentOf(situation, each), each.choice);
    const latencies = cluster.runWrites(writes);
    const took = nodes.map((node) => {
      const all = latencies.get(node) ?? [];
      if (all.length === 0) return undefined;
      return { mean: all.reduce((sum, ms) => sum + ms, 0) / all.length, median: quantile(all, 0.5), p99: quantile(all, 0.99) };
    });
    yield { contender, took, cost: costOf(nodes, each) };
  }
  for (const [contender, each] of contenders.entries())
    for (const [lost, node] of nodes.entries()) {
      const cluster = new RegionCluster(deploymentOf(situation, each), each.choice);
      const longest = cluster.measureOutage(node, keysOf(situation, new SeededRandom(1)));
      yield { contender, lost, longest: nodes.map((other) => longest.get(other)) };
    }
}
