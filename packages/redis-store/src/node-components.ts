import {
  type Logger,
  majority,
  memoryStorage,
  multiPaxos,
  type ProtocolPart,
  quorums,
  type ReplicatedClient,
  type ReplicatesStateMachine,
  silentLogger,
  stateMachine,
} from '@synod/core';
import { EVERY_KEY, epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { peerTlsOf, transportFromVariables } from '@synod/run/internal';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import type { ZmqOptions } from '@synod/transport-zmq';
import type { ContainerModule } from 'inversify';
import type { ConsensusSettings, KvConfig, LogProtocolName, NodeConfig, StorageName } from './config.js';
import { maxPeerConnections } from './server/connection-limits.js';
import { LIMITS } from './server/limits.js';
import { keysTouched } from './store/conflict-keys.js';
import { MAX_REPLY_BYTES, MAX_VALUE_BYTES } from './store/limits.js';
import type { Reply } from './store/reply.js';
import type { Requests } from './store/request-types.js';
import type { TimestampedMachine } from './store/timestamped-machine.js';

/**
 * Max bytes of one message between nodes over NATS, enough for a 4 MiB value or a batch of replies.
 */
export const NATS_FRAME_BYTES = 9 * 1024 * 1024;

/**
 * Max bytes of one command in the replicated log, and of its result. Both exceed the limits for Redis clients, because batching adds a few
 * bytes to the largest command, and a batch's last reply may exceed the reply limit by one value.
 */
const LOG_LIMITS = { commandBytes: LIMITS.commandBytes + 1024, resultBytes: MAX_REPLY_BYTES + MAX_VALUE_BYTES + 65_536 };

export type LogConsensusSettings = Omit<ConsensusSettings, 'protocol'> & { readonly protocol: LogProtocolName };

export const protocolOf = ({
  protocol,
  startedAs,
  reads = 'index',
  changedReplay = 'refuse',
}: LogConsensusSettings): ProtocolPart<ReplicatesStateMachine> => {
  const settings = { ...LOG_LIMITS, changedReplay };
  if (startedAs !== undefined) return fastPaxos({ ...settings, startedAs: startedAs === 'multi-paxos' ? 'multiPaxos' : 'fastPaxos' });
  return protocol === 'fast-paxos' ? fastPaxos(settings) : multiPaxos({ ...settings, reads });
};

/** Returns the parts that accompany `protocolOf`. A store with `startedAs` runs Multi-Paxos by asking for classic quorums. */
export const quorumPartsOf = ({ protocol, startedAs }: LogConsensusSettings): readonly ContainerModule[] =>
  startedAs !== undefined && protocol === 'multi-paxos' ? [quorums(majority)] : [];

/**
 * Returns the keys by which EPaxos decides whether a batch conflicts with another. A batch without keys, such as OBJECT HELP, must be
 * answered too, so it counts as touching every key.
 */
const conflictKeys = (requests: Requests) => {
  const keys = keysTouched(requests) ?? [];
  return keys.length === 0 ? EVERY_KEY : keys;
};

/** Returns the Egalitarian Paxos component, which replicates the store without a log. It orders only commands that touch the same keys. */
export const egalitarian = (
  machine: () => TimestampedMachine,
): ProtocolPart<ReplicatedClient<Requests, readonly Reply[], Requests, readonly Reply[]>> =>
  epaxos(stateMachine(machine), { command: conflictKeys, query: conflictKeys }, { commandBytes: LOG_LIMITS.commandBytes });

const addressesByNode = (nodes: readonly NodeConfig[], key: 'address' | 'client'): Readonly<Record<string, string>> =>
  Object.fromEntries(nodes.flatMap(({ id, [key]: address }) => (address === undefined ? [] : [[id, address]])));

/** The variables may select another transport than the configuration, and supply its credentials. */
const transportAt = (config: KvConfig, place: Parameters<typeof transportFromVariables>[1], zmq: ZmqOptions): ContainerModule => {
  const { transport: name, servers, tls } = config;
  return transportFromVariables(process.env, place, {
    name,
    tcp: { maxConnections: maxPeerConnections(), tls: tls && peerTlsOf(tls, place.self) },
    nats: servers && { servers, maxFrameBytes: NATS_FRAME_BYTES },
    zmq: name === 'zmq' ? zmq : undefined,
  });
};

/** Returns the transport component for a node of the deployment. Throws `ConfigError`. */
export const transportOf = (config: KvConfig, { id, address = '', listen = address, client }: NodeConfig): ContainerModule => {
  // A joining node learns the other nodes' addresses from the cluster.
  const peers = config.join === undefined ? addressesByNode(config.nodes, 'address') : { [id]: address };
  return transportAt(config, { self: id, listen, peers }, { bind: listen, peers, ...(client !== undefined && { clientBind: client }) });
};

/** Returns the transport component for a client node of the deployment. Throws `ConfigError`. */
export const clientTransportOf = (config: KvConfig, self: string): ContainerModule =>
  transportAt(config, { self, peers: addressesByNode(config.nodes, 'address') }, { servers: addressesByNode(config.nodes, 'client') });

/** Returns the storage component. `logger` gets reports of data truncated during recovery, and of a disk that is filling up. */
export const storageIn = (storage: StorageName, directory: string, logger: Logger = silentLogger): ContainerModule => {
  if (storage === 'memory') return memoryStorage();
  return storage === 'level' ? levelStorage({ directory, logger }) : fileStorage({ directory, logger });
};
