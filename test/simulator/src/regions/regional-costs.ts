import { colocated, multiPaxos } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { type Deployment, mean, WideAreaCluster } from './wide-area-cluster.js';

/** Typical round-trip times between cloud regions. */
const ROUND_TRIPS_MS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  virginia: { ohio: 12, oregon: 66, ireland: 70, frankfurt: 90, tokyo: 148 },
  ohio: { oregon: 50, ireland: 80, frankfurt: 100, tokyo: 134 },
  oregon: { ireland: 120, frankfurt: 142, tokyo: 98 },
  ireland: { frankfurt: 24, tokyo: 202 },
  frankfurt: { tokyo: 224 },
};

export const inRegions = (...regions: readonly string[]): Deployment => ({
  topology: colocated(regions),
  roundTripMs: (from, to) => ROUND_TRIPS_MS[from]?.[to] ?? ROUND_TRIPS_MS[to]?.[from] ?? 0,
});

export const equidistant = (nodes: number, roundTripMs: number): Deployment => ({
  topology: colocated([...'abcdefg'.slice(0, nodes)]),
  roundTripMs: () => roundTripMs,
});

export interface Scenario extends Deployment {
  readonly title: string;
  readonly commandBytes?: number;
}

export const SCENARIOS: readonly Scenario[] = [
  { title: 'Three nodes, 30 ms apart', ...equidistant(3, 60) },
  { title: 'Virginia, Ohio, Oregon', ...inRegions('virginia', 'ohio', 'oregon') },
  { title: 'Virginia, Ireland, Tokyo', ...inRegions('virginia', 'ireland', 'tokyo') },
  { title: 'Virginia, Oregon, Ireland, Frankfurt, Tokyo', ...inRegions('virginia', 'oregon', 'ireland', 'frankfurt', 'tokyo') },
  { title: '500 kB at 100 Mbit/s, three nodes 15 ms apart', ...equidistant(3, 30), bytesPerMs: 12_500, commandBytes: 500_000 },
];

const CONCURRENT_CALLERS = 16;
const TRAFFIC_WRITES = 10;

/**
 * Returns the mean latency in ms under each protocol. A lone caller writes at each node in turn, and several are spread over the nodes.
 * Each cluster is idle at first, so the cost of closing the fast path counts.
 */
export const latenciesOf = (scenario: Scenario, callers: number, durationMs: number): readonly [multi: number, fast: number] => {
  const { topology, commandBytes } = scenario;
  const { nodes } = topology;
  const spread = Array.from({ length: callers }, (_, i) => nodes[i % nodes.length] as string);
  const measure = (cluster: WideAreaCluster): number =>
    callers === 1
      ? mean(nodes.map((node) => cluster.measure([node], { durationMs: durationMs / nodes.length, pauseMs: 100, commandBytes })))
      : cluster.measure(spread, { durationMs, pauseMs: 2, commandBytes });
  return [measure(new WideAreaCluster(scenario, multiPaxos())), measure(new WideAreaCluster(scenario, fastPaxos()))];
};

/** Returns how many times a command from `node` crosses the network. */
export const copiesOf = (cluster: WideAreaCluster, node: string, commandBytes: number): number => {
  cluster.write(node);
  const before = cluster.sentBytes;
  for (let i = 0; i < TRAFFIC_WRITES; i++) cluster.write(node, commandBytes);
  return Math.round((cluster.sentBytes - before) / (TRAFFIC_WRITES * commandBytes));
};

const row = (...cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
const header = (...titles: readonly string[]): string => `${row(...titles)}\n${'|---'.repeat(titles.length)}|`;

export function* latencyTable(durationMs: number): Generator<string> {
  yield header('Mean ms of a write', 'Lone, `multiPaxos`', 'Lone, `fastPaxos`', 'Concurrent, `multiPaxos`', 'Concurrent, `fastPaxos`');
  for (const scenario of SCENARIOS)
    yield row(scenario.title, ...[1, CONCURRENT_CALLERS].flatMap((callers) => latenciesOf(scenario, callers, durationMs).map(Math.round)));
}

export function* trafficTable(): Generator<string> {
  yield header('Copies of a command from a follower', '`multiPaxos`', '`fastPaxos`');
  for (const nodes of [3, 5])
    for (const kB of [30, 100]) {
      const clusters = [multiPaxos(), fastPaxos()].map((protocol) => new WideAreaCluster(equidistant(nodes, 30), protocol));
      yield row(`${kB} kB, ${nodes} nodes`, ...clusters.map((cluster) => copiesOf(cluster, 'b', 1000 * kB)));
    }
}
