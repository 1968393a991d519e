import { colocated } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { compareLatency, type Delay, type Latency, SeededRandom } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { nodesOf, roundTrip, type Situation } from './comparison-input.js';
import { groupOf } from './counter-group.js';
import { type Contender, contendersIn, longestRoundTrip } from './protocol-configurations.js';
import { type Cost, type Deployment, evenly, RegionCluster, WRITE_TIMEOUT_MS } from './region-cluster.js';
import { keyOf, loadIn } from './workload.js';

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
/** Simulated network jitter: the max share by which a message is late. */
const JITTER = 0.1;

const withJitter = (ms: number): Delay => between(ms, (1 + JITTER) * ms);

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
  const cluster = new RegionCluster(evenly(nodes, choice.protocol === 'speculativePaxos'), choice);
  return cluster.costPerWriteAt(cluster.follower);
};

/**
 * Runs the same workloads with every protocol configuration, and yields each result: first with all regions up, and then once with each
 * region lost.
 */
export async function* findingsIn(situation: Situation, contenders = contendersIn(situation)): AsyncGenerator<Finding> {
  const nodes = nodesOf(situation);
  for (const [contender, each] of contenders.entries()) {
    const { counters } = await compareLatency({
      ...loadIn(situation),
      cluster: colocated(nodes),
      roundTripMs: (one, other) => roundTrip(situation, nodes.indexOf(one), nodes.indexOf(other)),
      candidates: { counters: groupOf(each.choice) },
      write: (client, node, random) => client.submit$(keyOf(situation, node, random), { deadline: WRITE_TIMEOUT_MS }),
      jitter: JITTER,
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 2 ** 20 }),
      syncMs: SYNC_MS,
      broker: each.choice.protocol === 'speculativePaxos',
    });
    const took = nodes.map((node) => counters.byNode[node]);
    yield { contender, took, cost: costOf(nodes, each) };
  }
  for (const [contender, each] of contenders.entries())
    for (const [lost, node] of nodes.entries()) {
      const cluster = new RegionCluster(deploymentOf(situation, each), each.choice);
      const random = new SeededRandom(1);
      const longest = cluster.measureOutage(node, (caller) => keyOf(situation, caller, random));
      yield { contender, lost, longest: nodes.map((other) => longest.get(other)) };
    }
}
