import { between, type Delay, SeededRandom } from '@synod/core/simulation';
import { Cluster, type Cost, type Deployment, evenly, quantile } from './cluster.js';
import { type Contender, contendersIn, longestRoundTrip } from './contenders.js';
import { nodesOf, roundTrip, type Situation } from './situation.js';
import { keysOf, writesIn } from './workload.js';

/** The write latency in one region, in ms. */
export interface Latency {
  readonly median: number;
  /** The 99th percentile. */
  readonly p99: number;
}

/** The result of a run with all regions up. Regions and contenders are identified by index. */
export interface LatencyResult {
  readonly contender: number;
  /** The latency per region; undefined for a region without writes. */
  readonly took: readonly (Latency | undefined)[];
  /** The cost of one write at a node that does not lead, with no concurrent writes. */
  readonly cost: Cost;
}

/** The result of a run in which one region was lost. */
export interface OutageResult {
  readonly contender: number;
  readonly lost: number;
  /** The longest write latency per region, in ms. `Infinity` where writes did not succeed again, and undefined for the lost region. */
  readonly longest: readonly (number | undefined)[];
}

export type Finding = LatencyResult | OutageResult;

/** The duration of a disk sync, in ms. */
const SYNC_MS = 1;
/** Max latency of a frame, as a multiple of its min latency. */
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
 * Measures the cost of a write on a uniform network. With the real latencies, heartbeats sent during each write would inflate the count.
 */
const costOf = (nodes: readonly string[], { choice }: Contender): Cost => {
  const [first] = ('leaders' in choice && choice.leaders) || nodes;
  const caller = nodes.find((node) => node !== first) as string;
  return new Cluster(evenly(nodes, choice.protocol === 'speculativePaxos'), choice).costAt(caller);
};

/** Runs the same workloads with every contender: first with all regions up, and then once with each region lost. */
export function* findingsIn(situation: Situation, contenders = contendersIn(situation)): Generator<Finding> {
  const nodes = nodesOf(situation);
  const writes = writesIn(situation);
  for (const [contender, each] of contenders.entries()) {
    const cluster = new Cluster(deploymentOf(situation, each), each.choice);
    const waits = cluster.play(writes);
    const took = nodes.map((node) => {
      const all = waits.get(node) ?? [];
      return all.length === 0 ? undefined : { median: quantile(all, 0.5), p99: quantile(all, 0.99) };
    });
    yield { contender, took, cost: costOf(nodes, each) };
  }
  for (const [contender, each] of contenders.entries())
    for (const [lost, node] of nodes.entries()) {
      const cluster = new Cluster(deploymentOf(situation, each), each.choice);
      const longest = cluster.lose(node, keysOf(situation, new SeededRandom(1)));
      yield { contender, lost, longest: nodes.map((other) => longest.get(other)) };
    }
}
