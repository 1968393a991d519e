import { colocated, multiPaxos } from '@synod/core';
import { compareLatency, type LatencyComparison } from '@synod/core/simulation';
import { fastPaxos } from '@synod/fast-paxos';
import { logStorage } from '@synod/storage-file/log';
import { counterGroup, type Deployment, mean, WideAreaCluster } from './wide-area-cluster.js';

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

const SCENARIOS: readonly Scenario[] = [
  { title: 'Three nodes, 30 ms apart', ...equidistant(3, 60) },
  { title: 'Five nodes, 30 ms apart', ...equidistant(5, 60) },
  { title: 'Virginia, Ohio, Oregon', ...inRegions('virginia', 'ohio', 'oregon') },
  { title: 'Virginia, Ireland, Tokyo', ...inRegions('virginia', 'ireland', 'tokyo') },
  { title: 'Virginia, Oregon, Ireland, Frankfurt, Tokyo', ...inRegions('virginia', 'oregon', 'ireland', 'frankfurt', 'tokyo') },
  { title: '500 kB at 100 Mbit/s, three nodes 15 ms apart', ...equidistant(3, 30), bytesPerMs: 12_500, commandBytes: 500_000 },
];

const CONCURRENT_CALLERS = 16;
const TABLE_DURATION_MS = 6000;
const TRAFFIC_WRITES = 10;

type Load = Pick<LatencyComparison<unknown, string>, 'callers' | 'durationMs' | 'seed'>;

/** Returns the mean latency of a write in ms under each protocol. It includes the time until the fast path opens, and the cost of closing it. */
export const meanLatencies = async (
  { topology, roundTripMs, bytesPerMs, commandBytes = 1 }: Omit<Scenario, 'title'>,
  load: Load,
  leader = topology.nodes[0] as string,
): Promise<readonly [multi: number, fast: number]> => {
  const counterOn = (protocol: ReturnType<typeof multiPaxos>) => counterGroup(protocol, leader);
  const { multi, fast } = await compareLatency({
    ...load,
    cluster: topology,
    roundTripMs,
    candidates: { multi: counterOn(multiPaxos()), fast: counterOn(fastPaxos()) },
    write: (client) => client.submit$(new Uint8Array(commandBytes), { deadline: 60_000 }),
    warmUpMs: 0,
    jitter: 0.03,
    mbitPerSecond: bytesPerMs && bytesPerMs / 125,
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 2 ** 20 }),
    syncMs: 0.5,
  });
  return [multi.mean, fast.mean];
};

/** Like `meanLatencies`, for callers that are spread over the nodes. A lone caller is measured at each node, in a cluster of its own. */
const latenciesOf = async (scenario: Scenario, callers: number, durationMs: number): Promise<readonly number[]> => {
  const { nodes } = scenario.topology;
  const spread = Array.from({ length: callers }, (_, i) => ({ node: nodes[i % nodes.length] as string, pauseMs: 2 }));
  const loads = callers === 1 ? nodes.map((node) => [{ node, pauseMs: 100 }]) : [spread];
  const results = await Array.fromAsync(loads, (load) => meanLatencies(scenario, { callers: load, durationMs }));
  return [mean(results.map(([multi]) => multi)), mean(results.map(([, fast]) => fast))];
};

/** Returns how many times a command from `node` crosses the network. */
export const copiesOf = (cluster: WideAreaCluster, node: string, commandBytes: number): number => {
  cluster.write(node);
  const before = cluster.sentBytes;
  for (let i = 0; i < TRAFFIC_WRITES; i++) cluster.write(node, commandBytes);
  return Math.round((cluster.sentBytes - before) / (TRAFFIC_WRITES * commandBytes));
};

export const row = (...cells: readonly (string | number)[]): string => `| ${cells.join(' | ')} |`;
export const header = (...titles: readonly string[]): string => `${row(...titles)}\n${'|---'.repeat(titles.length)}|`;

export async function* latencyTable(durationMs = TABLE_DURATION_MS): AsyncGenerator<string> {
  yield header('Mean ms of a write', 'Lone, `multiPaxos`', 'Lone, `fastPaxos`', 'Concurrent, `multiPaxos`', 'Concurrent, `fastPaxos`');
  for (const scenario of SCENARIOS) {
    const latencies = await Array.fromAsync([1, CONCURRENT_CALLERS], (callers) => latenciesOf(scenario, callers, durationMs));
    yield row(scenario.title, ...latencies.flat().map(Math.round));
  }
}

export function* trafficTable(): Generator<string> {
  yield header('Copies of a command from a follower', '`multiPaxos`', '`fastPaxos`');
  for (const kB of [30, 100]) {
    const clusters = [multiPaxos(), fastPaxos()].map((protocol) => new WideAreaCluster(equidistant(5, 30), protocol));
    // The fast path opens only once several writes have shown a gain.
    for (const cluster of clusters) for (let i = 0; i < TRAFFIC_WRITES; i++) cluster.write('b');
    yield row(`${kB} kB, 5 nodes`, ...clusters.map((cluster) => copiesOf(cluster, 'b', 1000 * kB)));
  }
}
