import { colocated } from '@synod/core';
import { compareLatency } from '@synod/core/simulation';
import { type Choice, type Counters, evenly, groupOf as groupFor, ONE_WAY, RegionCluster } from '@synod/playground/regions';
import { header, row } from './regions/regional-costs.js';

const CHOICES = {
  multiPaxos: { protocol: 'multiPaxos' },
  fastPaxos: { protocol: 'fastPaxos' },
  epaxos: { protocol: 'epaxos' },
  speculativePaxos: { protocol: 'speculativePaxos' },
  'speculativePaxos (broker)': { protocol: 'speculativePaxos' },
} as const satisfies Readonly<Record<string, Choice>>;
export type Compared = keyof typeof CHOICES;
export const groupOf = (protocol: Compared): Counters => groupFor(CHOICES[protocol]);
const COMPARED = Object.keys(CHOICES) as Compared[];

/** The costs of a protocol on an otherwise idle network. */
interface Costs {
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

const DURATION_MS = 1000;

const costsOf = async (protocol: Compared, size: number): Promise<Costs> => {
  const nodes = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].slice(0, size);
  const broker = protocol === 'speculativePaxos (broker)';
  const start = (): RegionCluster => new RegionCluster(evenly(nodes, broker), CHOICES[protocol]);
  /** Returns the median number of delays at each of the nodes, while they write without a pause. */
  const delaysAt = async (writing: readonly string[]): Promise<ReadonlyMap<string, number>> => {
    const { counters } = await compareLatency({
      ...{ cluster: colocated(nodes), roundTripMs: 2 * ONE_WAY, broker, warmUpMs: DURATION_MS, durationMs: DURATION_MS },
      candidates: { counters: groupOf(protocol) },
      write: (client) => client.submit$('key'),
      callers: writing.map((node) => ({ node, pauseMs: 0 })),
    });
    return new Map(Object.entries(counters.byNode).map(([node, { median }]) => [node, median / ONE_WAY]));
  };
  const alone = (await Array.fromAsync(nodes, (node) => delaysAt([node]))).flatMap((delays) => [...delays]);
  const [[, best] = ['', Number.NaN], ...rest] = alone.toSorted(([, one], [, other]) => one - other);
  const contended = await delaysAt(nodes);
  const cluster = start();
  return {
    best,
    others: median(rest.map(([, delays]) => delays)),
    contended: median([...contended.values()]),
    ...cluster.costPerWriteAt(cluster.follower),
    outage: Math.max(
      ...nodes.flatMap((node) => [
        ...start()
          .measureOutage(node, (own) => own)
          .values(),
      ]),
    ),
  };
};

const median = (values: readonly number[]): number => values.toSorted((one, other) => one - other)[values.length >> 1] as number;

export async function* protocolTable(): AsyncGenerator<string> {
  const delays = ['Delays at the leader', 'Delays at a follower', 'Delays under contention'];
  yield header('Nodes', 'Protocol', ...delays, 'Frames', 'Syncs', 'Longest wait after a crash');
  for (const nodes of [3, 5])
    for (const protocol of COMPARED) {
      const { best, others, contended, frames, syncs, outage } = await costsOf(protocol, nodes);
      const figures = [best, others, contended, frames, syncs].map((value) => Number(value.toFixed(1)));
      yield row(nodes, `\`${protocol}\``, ...figures, `${outage.toFixed(0)} ms`);
    }
}
