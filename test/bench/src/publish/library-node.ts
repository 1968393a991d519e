import { colocated, group, logger, multiPaxos, type Node, type Part, replicated, silentLogger, startNode, state } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { DurableActor, durableActors } from '../../../../packages/durable-actors/dist/index.js';
import { epaxos } from '../../../../packages/epaxos/dist/index.js';
import { CollisionRate, fastMode, fastPaxos } from '../../../../packages/fast-paxos/dist/index.js';
import { runNode } from '../../../../packages/run/dist/index.js';
import { speculativePaxos } from '../../../../packages/speculative-paxos/dist/index.js';
import { natsTransport } from '../../../../packages/transport-nats/dist/index.js';
import { zmqTransport } from '../../../../packages/transport-zmq/dist/index.js';
import { cellClassOf } from '../actors/cell.js';
import type { Target } from '../closed-loop.js';
import { distant } from '../distance/delayed.js';
import { customers } from '../pauses/customers.js';
import { countForcedCollections } from '../pauses/forced-collections.js';
import { database, targetOf } from '../sqlite/node.js';
import { bareNats, bareZmq } from './bare-transport.js';

type Values = Map<string, string>;
type Write = readonly [key: string, value: string];

interface Application {
  readonly part: Part;
  writerAt(node: Node, value: string): Target['put'];
}

/** The first call waits for an election, and a call during a failover for another. */
const LONG_DEADLINE = { deadline: 60_000 };

const set = (values: Values, [key, value]: Write): void => void values.set(key, value);

const get = (values: ReadonlyMap<string, string>, key: string): string | undefined => values.get(key);

export const mapOf = (protocol?: ReturnType<typeof fastPaxos>, ...parts: ReturnType<typeof fastMode>[]) =>
  replicated({ ...(protocol && { protocol }), initial: new Map() as Values, commands: { set }, reads: { get } }, ...parts);

/** The default policy keeps the fast path closed on three nodes. */
const openWithoutGain = fastMode((options) => new CollisionRate(options));

const replicatedMap = (protocol?: ReturnType<typeof fastPaxos>, ...parts: ReturnType<typeof fastMode>[]): Application => {
  const part = mapOf(protocol, ...parts);
  return {
    part,
    writerAt: (node, value) => {
      const client = node.of(part);
      return (key) => client.set([key, value], LONG_DEADLINE);
    },
  };
};

/** The same map under a protocol that takes the state machine as an argument. */
const stateMap = (protocol: 'epaxos' | 'speculative'): Application => {
  const undo = (values: Values, [key]: Write) => {
    const before = values.get(key);
    return () => void (before === undefined ? values.delete(key) : values.set(key, before));
  };
  const machine = { initial: new Map() as Values, apply: set, read: get };
  const part =
    protocol === 'epaxos'
      ? group('map', epaxos(state(machine), { command: ([key]) => key, query: (key) => key }))
      : group('map', speculativePaxos(state({ ...machine, undo })));
  return {
    part,
    writerAt: (node, value) => {
      const client = node.of(part);
      return (key) => client.submit([key, value], LONG_DEADLINE);
    },
  };
};

const cells = (method: 'set' | 'setAsync'): Application => {
  const part = durableActors({ actors: { Cell: cellClassOf(DurableActor) } });
  return { part, writerAt: (node, value) => (key) => node.of(part).Cell(key, LONG_DEADLINE)[method](value) };
};

const APPLICATIONS = {
  multiPaxos: () => replicatedMap(),
  confirmedMultiPaxos: () => replicatedMap(multiPaxos({ format: 11 })),
  fastPaxos: () => replicatedMap(fastPaxos(), openWithoutGain),
  confirmedFastPaxos: () => replicatedMap(fastPaxos({ format: 11 }), openWithoutGain),
  epaxos: () => stateMap('epaxos'),
  speculativePaxos: () => stateMap('speculative'),
  customers: (): Application => ({ part: customers, writerAt: (node) => (key) => node.of(customers).visit(key, LONG_DEADLINE) }),
  actors: () => cells('set'),
  asyncActors: () => cells('setAsync'),
  sqlite: (): Application => ({
    part: database,
    writerAt: (node, value) => targetOf(node, value.length).put,
  }),
};

export interface LibraryNodeOptions {
  readonly application: keyof typeof APPLICATIONS;
  readonly transport: 'tcp' | 'zmq' | 'nats';
  /** Replaces the ZeroMQ or NATS transport with its bare library. */
  readonly isBare?: boolean;
  readonly self: string;
  /** The address of each node, as `tcp://host:port`. */
  readonly peers: Readonly<Record<string, string>>;
  readonly natsUrl?: string;
  readonly directory: string;
  readonly bytes: number;
  /** Starts the node with `runNode` and its defaults, over TCP. */
  readonly usesRunNode?: boolean;
}

export interface PauseCauses {
  readonly ballot: string | undefined;
  readonly forcedCollections: number;
}

export interface LibraryNode {
  readonly target: Target;
  isLeader(): boolean;
  pauseCauses(): PauseCauses;
  /** The one-way delay of outgoing frames. */
  delayMs: number;
}

const transportOf = ({ transport, isBare, self, peers, natsUrl }: LibraryNodeOptions): Part => {
  if (isBare) return transport === 'nats' ? bareNats(self, [natsUrl!]) : bareZmq(self, peers);
  if (transport === 'nats') return natsTransport({ servers: natsUrl! });
  return transport === 'zmq' ? zmqTransport({ bind: peers[self]!, peers }) : tcpTransport({ listen: peers[self]!, peers });
};

/** Returns the variables with which `runNode` and `connect` find these nodes. */
export const clusterVariablesOf = (peers: LibraryNodeOptions['peers']): Record<string, string> => ({
  SYNOD_CLUSTER: 'bench',
  SYNOD_PEERS: Object.entries(peers)
    .map(([id, url]) => `${id}=${new URL(url).host}`)
    .join(),
});

/** Starts a node of a program that uses Synod as a library, with its callers in the same process. */
export const startLibraryNode = async (options: LibraryNodeOptions): Promise<LibraryNode> => {
  const { self, peers, directory, bytes } = options;
  const forcedCollections = countForcedCollections();
  const { part, writerAt } = APPLICATIONS[options.application]();
  const network = { delayMs: 0 };
  const node = options.usesRunNode
    ? await runNode([part, logger(silentLogger)], undefined, {
        env: { ...clusterVariablesOf(peers), SYNOD_NODE: self, SYNOD_DATA: directory, SYNOD_OPERATOR: '127.0.0.1:0' },
        init: true,
      })
    : await startNode(
        { self, cluster: colocated(Object.keys(peers)) },
        transportOf(options),
        distant(() => network.delayMs),
        fileStorage({ directory }),
        logger(silentLogger),
        part,
      );
  node.failure$.subscribe((error) => {
    throw error;
  });
  return Object.assign(network, {
    target: { put: writerAt(node, 'x'.repeat(bytes)), get: () => Promise.reject(new Error('this benchmark only writes')) },
    isLeader: () => Object.values(node.status().groups)[0]?.leader === self,
    pauseCauses: () => ({ ballot: Object.values(node.status().groups)[0]?.ballot, forcedCollections: forcedCollections() }),
  });
};
