import { join } from 'node:path';
import {
  autoJoin,
  colocated,
  group,
  type JoinOptions,
  type Logger,
  logger as logTo,
  MEMORY,
  type NodeOptions,
  ofEvent,
  type RunningNode,
  refuseAutoJoin,
  silentLogger,
  startNode,
  stateMachine,
  topology,
} from '@synod/core';
import { recorder, systemdWatchdog } from '@synod/operator';
import { contactsIn, flagIn, initOptionOf, joinContacts, maxmemoryOf } from '@synod/run/internal/settings';
import { ContainerModule } from 'inversify';
import { ConfigError, type ConsensusSettings, dataDirectoryOf, type KvConfig, type NodeConfig } from './config.js';
import { hasHeapFlag } from './memory/heap-size.js';
import { StoreMemory } from './memory/store-memory.js';
import {
  clientTransportOf,
  egalitarian,
  type LogConsensusSettings,
  protocolOf,
  quorumPartsOf,
  storageIn,
  transportOf,
} from './node-components.js';
import { NodeLog } from './operator/node-log.js';
import type { StoreEvent } from './operator/store-event.js';
import { remarkOf } from './peer-password-check.js';
import type { Backend, StoreClient } from './server/backend-interface.js';
import { MemoryLimitRecorder } from './server/memory-limit-recorder.js';
import { ObservedMachine, PeerChannel } from './server/peers/peer-channel.js';
import { withoutDigest } from './store/deferred-hashing.js';
import { LocalListeners } from './store/local-listeners.js';
import { TimestampedMachine } from './store/timestamped-machine.js';
import { removeExpired } from './unordered/expired-keys.js';
import { UnorderedClient } from './unordered/unordered-client.js';

export interface StoreNode extends Backend {
  readonly node: RunningNode;
}

const STORE = 'kv';

/**
 * Defines the store's consensus group for a protocol with a log. `listeners` holds the blocked clients and subscribers at this node, which
 * are notified as commands are executed.
 */
export const storeGroup = (settings: LogConsensusSettings, listeners?: LocalListeners, peers = new PeerChannel()) =>
  group(
    STORE,
    protocolOf(settings),
    stateMachine(() => new ObservedMachine(listeners, peers)),
    ...quorumPartsOf(settings),
  );

export const unorderedGroup = (machine: () => TimestampedMachine) => group(STORE, egalitarian(machine));

/**
 * Creates the flight recorder, which keeps traces of the node's activity for debugging. It saves them in the node's data directory, unless
 * the storage is in memory.
 */
const recorderOf = (config: KvConfig, self: NodeConfig): ContainerModule =>
  recorder(config.storage === 'memory' ? {} : { directory: join(dataDirectoryOf(config, self), 'traces') });

const startOptionsOf = (config: KvConfig, self: NodeConfig): NodeOptions | JoinOptions => {
  const { id, address } = self;
  const place = { directory: dataDirectoryOf(config, self), isAlone: config.nodes.length === 1 && config.join === undefined };
  const init = config.init || initOptionOf(process.env, place, console.error);
  const contacts = contactsIn(process.env, config.transport === 'nats');
  const remark = remarkOf(config);
  return config.join === undefined
    ? { ...optionsOf(config, id), ...contacts, remark, init }
    : { self: id, name: config.cluster, ...joinContacts(contacts, config.join, address), remark, init };
};

export const optionsOf = ({ cluster, nodes }: KvConfig, self: string): NodeOptions => ({
  self,
  name: cluster,
  cluster: nodes.some(({ roles }) => roles !== undefined)
    ? topology(Object.fromEntries(nodes.map(({ id, roles }) => [id, roles ?? ['*']])))
    : colocated(nodes.map(({ id }) => id)),
});

/**
 * Starts a node of the deployment. Rejects as `startNode` does.
 *
 * `logger` gets the storage's reports of data truncated during recovery. `report` gets the node's log and events, and a warning
 * about the memory settings. `extraParts` are additional parts of the node.
 */
export const startStoreNode = async (
  config: KvConfig,
  self: NodeConfig,
  logger: Logger = silentLogger,
  report: (event: StoreEvent) => void = () => {},
  extraParts: readonly ContainerModule[] = [],
): Promise<StoreNode> => {
  const maxmemory = maxmemoryOf(config.redis?.maxmemory, process.env);
  if (maxmemory !== undefined && config.protocol === 'epaxos')
    throw new ConfigError(
      'maxmemory: found with the protocol "epaxos", which cannot limit what a script or transaction allocates; remove "maxmemory" and SYNOD_MAXMEMORY, or use another protocol',
    );
  const storage = storageIn(config.storage, dataDirectoryOf(config, self), logger);
  const memory = new StoreMemory(maxmemory);
  // EPaxos refuses `maxmemory`, so its operator cannot follow this advice.
  if (maxmemory === undefined && config.protocol !== 'epaxos' && hasHeapFlag(process.env))
    report({
      event: 'has no maxmemory',
      reason: `--max-old-space-size is set without maxmemory. Most strings are outside V8's heap, so the data may grow to ${Math.floor(memory.budgetBytes / 2 ** 20)} MiB. Set "maxmemory" or SYNOD_MAXMEMORY to limit it`,
    });
  const log = new NodeLog(report);
  try {
    const store = await startStoreOn(
      config,
      startOptionsOf(config, self),
      transportOf(config, self),
      storage,
      ...log.parts,
      recorderOf(config, self),
      systemdWatchdog(),
      ...(flagIn(process.env, 'SYNOD_AUTO_JOIN') ? [autoJoin()] : []),
      ...(flagIn(process.env, 'SYNOD_REFUSE_AUTO_JOIN') ? [refuseAutoJoin()] : []),
      new ContainerModule(({ bind }) => void bind(MEMORY).toConstantValue(memory)),
      ...extraParts,
    );
    return withMemory(store, memory);
  } finally {
    log.endStartup();
  }
};

/** Connects a node's memory budget to its replica, and records its limit in the log for as long as the node runs. */
const withMemory = (store: StoreNode, memory: StoreMemory): StoreNode => {
  const { peers, node } = store;
  if (peers !== undefined) {
    memory.replica = () => peers.replica();
    node.events$.subscribe({ complete: new MemoryLimitRecorder(store, memory).start() });
  }
  return { ...store, memory };
};

/**
 * Starts a client node: a Synod node that submits commands to the store, but has no port and no disk. Its logging is off, because its
 * callers receive the same problems as errors.
 */
export const startStoreClient = (config: KvConfig, id: string): Promise<StoreNode> =>
  startStoreOn(config, optionsOf(config, id), clientTransportOf(config, id), logTo(silentLogger));

/** Starts a node of the store from the given components (`parts`): a transport and, unless it is a client node, a storage. */
export const startStoreOn = async (
  { protocol, startedAs, reads, changedReplay }: ConsensusSettings,
  options: NodeOptions | JoinOptions,
  ...parts: readonly ContainerModule[]
): Promise<StoreNode> => {
  if (protocol === 'epaxos') return startUnordered(options, parts);
  const listeners = new LocalListeners();
  const peers = new PeerChannel();
  const store = storeGroup({ protocol, startedAs, reads, changedReplay }, listeners, peers);
  const node = await startNode(options, ...parts, store);
  return { ...storeNode(node), protocol, listeners, peers, client: node.of(store) };
};

const startUnordered = async (options: NodeOptions | JoinOptions, parts: readonly ContainerModule[]): Promise<StoreNode> => {
  let machine: TimestampedMachine | undefined;
  const store = unorderedGroup(() => (machine = new TimestampedMachine()));
  const node = await startNode(options, ...parts, store);
  const client: StoreClient = new UnorderedClient(node.of(store));
  if (machine !== undefined) removeExpired(node, machine, client);
  return { ...storeNode(node), protocol: 'epaxos', client };
};

const storeNode = (node: RunningNode): Omit<StoreNode, 'client'> => {
  let refusal: string | undefined;
  node.events$.pipe(ofEvent('generation refused')).subscribe(({ reason }) => {
    refusal ??= reason;
  });
  return { node, members: node.members, group: STORE, status: () => withoutDigest(() => node.status()), refusal: () => refusal };
};
