import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { NatsServer } from '../../../packages/redis-store/dist/cluster/nats-server.js';
import type { PeriodMeasurements } from './nats-node.js';
import type { Compared } from './protocol-costs.js';

const NODES = ['a', 'b', 'c'];
const PROTOCOLS: readonly Compared[] = ['speculativePaxos', 'multiPaxos'];
/** The number of measurements of each protocol. The protocols alternate. */
const ROUNDS = 10;
/** The length in ms of the unmeasured warm-up for the JIT compiler. */
const WARM_UP_MS = 2000;

/** The latencies over a real broker. */
export interface NatsLatencies {
  readonly protocol: Compared;
  /** The median command latency in ms, at the leader and at the other nodes. */
  readonly leader: number;
  readonly others: number;
  readonly commands: number;
  /** The number of commands that were executed and rolled back, summed over all nodes. */
  readonly takenBack: number;
}

const median = (of: readonly number[]): number => of.toSorted((a, b) => a - b)[of.length >> 1] ?? Number.NaN;

/** Resolves with the next message from a node, or rejects if the node exits first. */
const next = async <T>(node: ChildProcess): Promise<T> => {
  const ended = new AbortController();
  const exit = once(node, 'exit', { signal: ended.signal }).then(() => {
    throw new Error('a node has exited; see its output above');
  });
  try {
    return (await Promise.race([once(node, 'message', { signal: ended.signal }), exit]))[0] as T;
  } finally {
    ended.abort();
    exit.catch(() => {});
  }
};

/** Runs the callers of all nodes for the given time. */
const call = (nodes: readonly ChildProcess[], ms: number): Promise<readonly PeriodMeasurements[]> =>
  Promise.all(
    nodes.map((node) => {
      const heard = next<PeriodMeasurements>(node);
      node.send(ms);
      return heard;
    }),
  );

/**
 * Compares Speculative Paxos, which publishes commands to all nodes on one subject, with Multi-Paxos. Both use a local NATS server, and
 * three diskless nodes in separate processes, with one caller per node.
 */
export const measureOverNats = async (seconds: number): Promise<readonly NatsLatencies[]> => {
  const server = await NatsServer.start();
  const clusters = new Map<Compared, readonly ChildProcess[]>();
  try {
    for (const protocol of PROTOCOLS) {
      const program = fileURLToPath(new URL('nats-node.js', import.meta.url));
      const nodes = NODES.map((node) => fork(program, [node, protocol, server.url]));
      clusters.set(protocol, nodes);
      await Promise.all(nodes.map((node) => next(node)));
      await call(nodes, WARM_UP_MS);
    }
    const heard = new Map<Compared, (readonly PeriodMeasurements[])[]>(PROTOCOLS.map((protocol) => [protocol, []]));
    for (let round = 0; round < ROUNDS; round++)
      for (const [protocol, nodes] of clusters) heard.get(protocol)?.push(await call(nodes, (1000 * seconds) / ROUNDS));
    return PROTOCOLS.map((protocol) => told(protocol, heard.get(protocol) ?? []));
  } finally {
    for (const node of [...clusters.values()].flat()) node.kill();
    await server.stop();
  }
};

const told = (protocol: Compared, rounds: readonly (readonly PeriodMeasurements[])[]): NatsLatencies => {
  const all = rounds.flatMap((round) => round.map((heard, i) => ({ ...heard, leads: heard.leader === NODES[i] })));
  const tookWhere = (leads: boolean): readonly number[] => all.filter((each) => each.leads === leads).flatMap(({ took }) => took);
  return {
    protocol,
    leader: median(tookWhere(true)),
    others: median(tookWhere(false)),
    commands: all.reduce((sum, { took }) => sum + took.length, 0),
    takenBack: (rounds.at(-1) ?? []).reduce((sum, { takenBack }) => sum + takenBack, 0),
  };
};
