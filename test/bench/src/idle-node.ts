import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import {
  colocated,
  decorate,
  LOGGER,
  memoryStorage,
  multiPaxos,
  ProtocolPart,
  partitioned,
  silentLogger,
  startNode,
  state,
} from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { tcpTransport } from '@synod/transport-tcp';
import { tap } from 'rxjs';
import type { Target } from './closed-loop.js';

const IDS = ['a', 'b', 'c'] as const;
/** Long enough for a busy machine. */
const LONG_DEADLINE = { deadline: 60_000 };

/** One of three nodes that have many groups. */
export interface IdleNodeOptions {
  readonly index: number;
  readonly ports: readonly number[];
  readonly groups: number;
}

export interface IdleNode {
  /** Sends commands to the groups in turn. */
  readonly target: Target;
  /** Returns how many heartbeats its leaders have scheduled. A quiesced group sends one per minute. */
  heartbeats(): number;
  /** Collects all garbage first. */
  cost(): IdleCost;
}

export interface IdleCost {
  /** The seconds from the start until the node ran and, on the first node, every group had executed a command. */
  readonly seconds: number;
  /** How many groups it leads. */
  readonly leads: number;
  /** The live memory in V8's heap and outside it, without the program's code. */
  readonly bytes: number;
}

/** Resolves once the node runs and, if it is the first, each group has executed a command. */
export const startIdleNode = async ({ index, ports, groups }: IdleNodeOptions): Promise<IdleNode> => {
  const self = IDS[index] as string;
  const collect = collector();
  const before = collect();
  const began = performance.now();
  const nothing = partitioned('idle', groups, multiPaxos(), state({ initial: {}, apply: () => 0, read: () => 0 }));
  const silent = new ProtocolPart(({ bind }) => {
    bind(LOGGER).toConstantValue(silentLogger);
  });
  let heartbeats = 0;
  const counting = decorate('leader', (leader) => (mailbox$, context) => {
    const count = tap(({ message }: Envelope) => {
      if (message.kind === 'heartbeatTimer') heartbeats++;
    });
    return leader(mailbox$.pipe(count), context);
  });
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const transport = tcpTransport({ listen: peers[self] as string, peers });
  const node = await startNode({ self, cluster: colocated(IDS) }, transport, memoryStorage(), silent, counting, nothing);
  const { all } = node.of(nothing);
  if (index === 0) await Promise.all(all.map((client) => client.submit(0, { deadline: 600_000 })));
  const seconds = (performance.now() - began) / 1000;
  let next = 0;
  const client = () => all[next++ % all.length] as (typeof all)[number];
  return {
    target: { put: () => client().submit(0, LONG_DEADLINE), get: () => client().query(0, LONG_DEADLINE) },
    heartbeats: () => heartbeats,
    cost: () => {
      const bytes = collect() - before;
      return { leads: Object.values(node.status().groups).filter(({ leader }) => leader === self).length, bytes, seconds };
    },
  };
};

/** Collects all garbage, and returns the bytes that remain in use. */
const collector = (): (() => number) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  return () => {
    collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
};
