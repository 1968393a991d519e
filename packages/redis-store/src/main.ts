import { setTimeout as sleep } from 'node:timers/promises';
import { type Logger, StorageError, SynodError } from '@synod/core';

import { envFileMistakes, portAccessOf } from '@synod/core/internal/text';
import { OperatorPort, onStopSignal, PROGRESS_INTERVAL_MS, stopAndExit } from '@synod/run/internal';

import { transportsIn, withProgress } from '@synod/run/internal/settings';
import { checkRedisHost } from './check-redis-host.js';
import {
  choiceFrom,
  exitOnBrokenPipe,
  exitWithError,
  ignoreOutputErrors,
  logLine,
  readOptions,
  rejectPositionals,
  UsageError,
} from './cli-helpers.js';
import type { NodeMessage } from './cluster/node-process.js';
import { ConfigError, dataLocationText, type KvConfig, type NodeConfig } from './config.js';
import { writeTransportMarker, writeTransportMarkerIfNew } from './default-transport.js';
import { ENVIRONMENT_HELP } from './environment-config.js';
import { withSecuritySettings } from './environment-security.js';
import { hasPersistedData } from './has-persisted-data.js';
import { eventText } from './operator/event-text.js';
import { operatorAddresses } from './operator/operator-addresses.js';
import { listenFailure, startFailure, storageFailure, textOf } from './operator/start-failure.js';
import type { ListeningAddresses, StoreEvent } from './operator/store-event.js';
import { onlyPeersRequirePassword } from './peer-password-check.js';
import { PROTOCOLS } from './protocol-name.js';
import { read } from './recovery/print-backup.js';
import { restoreStoreIfRequested } from './recovery/restore.js';
import { nodeDeployment } from './select-node-config.js';
import { effectiveMaxClients } from './server/connection-limits.js';
import { assertProtected } from './server/protected-mode.js';
import { RedisServer } from './server/redis-server.js';
import { addressesOf, serverSettingsOf } from './settings-from-config.js';
import { startStoreNode } from './start-store-node.js';

const HELP = `Runs one node of the replicated store, and serves Redis clients.

  redis-store node --node ID [--config FILE] [--init] [--json]
  redis-store node --node ID --join ADDRESS --address ADDRESS [--redis HOST:PORT] [--announce HOST[:PORT]] [--operator HOST:PORT]
                   [--data DIR] [--cluster NAME]
  redis-store node --node ID [--config FILE] --restore FROM…
  redis-store node --read FROM [--protocol epaxos]

  --node ID      the id of this node
  --config FILE  the deployment, the same for all nodes. Default: a, b and c on this machine, as with "redis-store start"
  --join ADDRESS joins a running store through a member's peer address, such as tcp://10.0.0.1:7101. Then add the node with
                 "synod members add ID". --address is this node's peer address, --redis its address for Redis clients, --operator that of
                 its admin server, --data the parent of its data directory (.synod), --cluster the name of the store (demo). Add
                 --protocol fast-paxos if the store uses it, and --started-as with the value of its "startedAs". Or pass --config, if the
                 file lists the node. Restart the node with the same options; it does not need the member at ADDRESS again
  --init         founds the store, as "synod init" does, for a node without an admin server. Pass it once, to one initial node. Nodes
                 without data wait for that if SYNOD_PEERS is set, or a peer or NATS server is beyond loopback
  --json         logs one JSON object per line, instead of text
  --restore FROM… another spelling of SYNOD_RESTORE. It creates the data of the first node of a new cluster from a backup file, or from
                 copies of an old cluster's data directories, one per node, as many as exist. FILE must give the new cluster a different
                 name ("cluster"). The copies are not modified; the other nodes start with empty data
  --read FROM    writes the contents of a backup file or of one node's data directory to stdout, as commands for "redis-cli --pipe", and
                 reports on stderr how complete they are. Starts no node, and does not modify FROM. Data written with epaxos needs
                 --protocol epaxos
  --help         this text

FILE is JSON, and may contain comments:

  { "cluster": "demo", "data": ".synod",
    "nodes": [ { "id": "a", "address": "tcp://127.0.0.1:7101", "redis": "127.0.0.1:7001" }, … ] }

"address" is the node's listen address for peers and client nodes, and the address that they connect to. "redis" (optional) is its address
for Redis clients. "listen" overrides the listen address if "address" is not local, such as "tcp://0.0.0.0:7101". "roles" (optional) is a
list of proposer, leader, acceptor, learner.

Nodes use TCP unless "transport" is "zmq" or "nats", or SYNOD_TRANSPORT selects one. With ZeroMQ a node may have
"client", an endpoint for client nodes. With NATS nodes have no "address", and the file has "servers", a list such as
["nats://127.0.0.1:4222"]. "protocol" is "multi-paxos" (default), "fast-paxos" or "epaxos". To switch a running store between the first
two, also set "startedAs" to the protocol that it first started with, and restart the nodes one at a time.
"storage" is "file" (default), "level" or "memory". A relative "data" is resolved against the file's directory; each node has a
subdirectory in it.

"announce" at a node, "HOST" or "HOST:PORT", is where Sentinel replies send its Redis clients. Set it behind a port mapping, or to the
name in the TLS certificate. With --join, use --announce.

"operator" at a node, such as "127.0.0.1:7300", is the address of its HTTP admin server: /livez, /readyz, /metrics, /status (@synod/operator).
Other machines need SYNOD_SECRET or SYNOD_TOKEN for all but the probes and /metrics. Without either, admin actions need the token
that the node writes into its data directory, where "synod" finds it.

"reads": "lease" lets the leader answer reads without contacting the other nodes. That relies on clocks: if a virtual machine is suspended,
a read may miss writes made in the meantime (docs/reference/calls.md). The default is "index". It can be changed one node at a time.

"redis" at the top level (optional) configures the Redis port of every node: an object with "requirepass", a password; "users", such as
{ "shop": "its password" }; "tls", with the paths "cert" and "key", and "ca" to require client certificates; "timeout", the seconds after
which an idle client is disconnected; "maxclients", 1000 by default; "maxmemory", the memory budget of each node, such as "2gb".
Beyond loopback, the port needs a password or client certificates, unless SYNOD_INSECURE is 1 or names "redis".

"tls" at the top level (optional) encrypts the TCP traffic between nodes, and accepts only peers with a certificate: an object with the
paths "key", "cert" and "ca", in which {node} stands for the id of each node. docs/security.md explains how to create them.

${ENVIRONMENT_HELP}

The node logs to stdout, and prints fatal errors to stderr. The exit code is 2 after a usage or configuration error, 1 after a failure, and
0 after SIGINT or SIGTERM, which stop the node cleanly. That takes as long as its final snapshot. If its disk stops responding for 30
seconds, the node kills itself. A second SIGINT ends it at once.
`;

/** Max time in ms to wait for other members to report whether they require a Redis password. */
const PASSWORD_CHECK_TIMEOUT_MS = 5_000;
const CLIENTS_REFUSED_REASON =
  'the other members require a password from Redis clients, but this node has none. Restart it with SYNOD_REDIS_PASSWORD or SYNOD_REDIS_PASSWORD_FILE';

type EventReporter = (event: StoreEvent) => void;

const eventLogger = ({ id: self, operator }: NodeConfig, json: boolean): EventReporter =>
  json
    ? (event) => logLine(JSON.stringify({ time: new Date().toISOString(), self, ...event }))
    : (event) => logLine(`node ${self} ${eventText(event, self, operator !== undefined)}`);

/** Sends a message to the parent process, if that is `npm start`, the demo or a test. */
const sendToParent = (message: NodeMessage): void => {
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
};

const loggerOf = (logEvent: EventReporter): Logger => {
  const log = (message: string, details?: object): void => logEvent({ event: 'storage', reason: message, ...details });
  return { debug: () => {}, info: log, warn: log, error: log };
};

const listen = async (server: RedisServer, config: KvConfig, self: NodeConfig): Promise<void> => {
  if (self.redis === undefined) return;
  await server.listen(self.redis).catch((error: NodeJS.ErrnoException) => {
    if (error instanceof SynodError) throw error;
    throw listenFailure(error.code ?? error.message, config, self, 'redis');
  });
};

const listeningAddresses = (
  { servers, transport }: KvConfig,
  { redis, address, client }: NodeConfig,
  operators?: string,
): ListeningAddresses => ({
  ...(redis !== undefined && { redis: `${redis.host}:${redis.port}` }),
  peers:
    transportsIn(process.env, transport)[0] === transport ? (address ?? servers?.join(', ') ?? transport) : process.env.SYNOD_TRANSPORT,
  ...(client !== undefined && { clients: client }),
  ...(operators !== undefined && { operators }),
});

const nodeOf = (config: KvConfig, id: string): NodeConfig => {
  const self = config.nodes.find((node) => node.id === id);
  if (self !== undefined) return self;
  throw new ConfigError(`--node ${id}: no such node; ${config.file} has ${config.nodes.map((node) => node.id).join(', ')}`);
};

const run = async (config: KvConfig, self: NodeConfig, json: boolean): Promise<void> => {
  const { id } = self;
  const logEvent = eventLogger(self, json);
  const setStopHandler = onStopSignal();

  const data = dataLocationText(config, self);
  const wanted = serverSettingsOf(config, (reason) =>
    logEvent({ event: 'certificates refused', reason: `keeps using the current certificate of its Redis port: ${reason}` }),
  );
  const { maxclients, why: whyFewer } = effectiveMaxClients(wanted.maxclients);
  const settings = {
    ...wanted,
    maxclients,
    hasOperators: self.operator !== undefined,
    ...addressesOf(config, self),
    isInsecure: portAccessOf('redis').isInsecure,
  };
  // The port opens only once the node has recovered its data and joined its cluster.
  if (self.redis !== undefined) await assertProtected(self.redis, settings);
  if (whyFewer !== undefined && self.redis !== undefined) logEvent({ event: 'lets in fewer clients', reason: whyFewer });
  // The node itself counts a client's pipelined commands as one, and would have to scan the data for its size.
  let executedCommands = (): Readonly<Record<string, number>> => ({});
  let dataBytes = (): number | undefined => undefined;
  const port = new OperatorPort(self, process.env, operatorAddresses(config, self), 'Redis clients are not accepted yet', {
    counted: 'Redis reads and writes, including each one in a transaction',
    completedCommands: () => executedCommands(),
    dataBytes: () => dataBytes(),
  });
  writeTransportMarkerIfNew(config, self);
  let waitReason: string | undefined;
  const onNodeEvent: EventReporter = (event) => {
    if (event.event === 'waiting') waitReason = event.reason;
    logEvent(event);
  };
  const isRecovering = hasPersistedData(config, self);
  const parts = wanted.tls === undefined ? port.parts : [...port.parts, wanted.tls.monitoringPart()];
  const starting = startStoreNode(config, self, loggerOf(logEvent), onNodeEvent, parts).catch((error) => {
    if (error instanceof SynodError) sendToParent({ errorCode: error.code });
    throw startFailure(error, config, self);
  });
  const backend = await withProgress(starting, PROGRESS_INTERVAL_MS, (seconds) =>
    logEvent({
      event: isRecovering ? 'still recovering' : 'still starting',
      data,
      ...(config.servers && { servers: config.servers.join(', ') }),
      ...(config.join && { join: config.join.join(', ') }),
      // A node that joins a cluster has no data to recover, so explain its slow start with the last reason for waiting that it reported.
      ...(config.join && waitReason !== undefined && { reason: waitReason }),
      seconds,
    }),
  );
  writeTransportMarker(config, self);
  const { node } = backend;
  node.failure$.subscribe((error) =>
    exitWithError(error instanceof StorageError ? storageFailure(error, config, self) : new Error(`node ${id} failed: ${textOf(error)}`)),
  );
  node.events$.subscribe(sendToParent);

  const server = new RedisServer(backend, settings);
  executedCommands = () => ({ [backend.group]: server.executedCommands });
  dataBytes = () => backend.memory?.replica()?.dataSize.totalBytes;
  setStopHandler(() => {
    port.markStopping();
    void stopAndExit(node, {
      closeClients: () => server.close(),
      onProgress: (seconds) => logEvent({ event: 'still stopping', data, seconds }),
      explain: (error) => storageFailure(error, config, self),
    });
  });

  const peersRequirePassword = onlyPeersRequirePassword(config, node);
  const refuseClients = (): void => {
    port.setNotReady(CLIENTS_REFUSED_REASON);
    logEvent({ event: 'lets no Redis clients in', reason: CLIENTS_REFUSED_REASON });
  };
  // Limit the wait, because a member may never report whether it requires a password.
  const refusesClients =
    self.redis !== undefined && (await Promise.race([peersRequirePassword, sleep(PASSWORD_CHECK_TIMEOUT_MS, false, { ref: false })]));
  if (refusesClients) refuseClients();
  else {
    await listen(server, config, self);
    void checkRedisHost(config, self, (reason) => logEvent({ event: 'log', level: 'warn', reason }));
    port.markReady(() => (self.redis === undefined ? undefined : server.whyNotReady));
    void peersRequirePassword.then((isRequired) =>
      isRequired && self.redis !== undefined ? server.close().then(refuseClients) : undefined,
    );
  }
  logEvent({ event: 'listening', ...listeningAddresses(config, refusesClients ? { ...self, redis: undefined } : self, port.url), data });
  sendToParent('listening');
};

/**
 * Moves the backup files and data directories listed after `--restore` to the end of the command line, where positional arguments are read.
 * This lets the user type other options after that list.
 */
const copiesLast = (args: readonly string[]): readonly string[] => {
  const first = args.indexOf('--restore') + 1;
  if (first === 0) return args;
  const length = args.slice(first).findIndex((word) => word.startsWith('-'));
  const end = length < 0 ? args.length : first + length;
  return [...args.slice(0, first), ...args.slice(end), ...args.slice(first, end)];
};

const OPTIONS = {
  config: { type: 'string' },
  node: { type: 'string' },
  init: { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
  restore: { type: 'boolean', default: false },
  read: { type: 'string' },
  join: { type: 'string' },
  address: { type: 'string' },
  redis: { type: 'string' },
  announce: { type: 'string' },
  operator: { type: 'string' },
  data: { type: 'string' },
  cluster: { type: 'string' },
  protocol: { type: 'string' },
  'started-as': { type: 'string' },
  transport: { type: 'string' },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

exitOnBrokenPipe();
try {
  const {
    values: { config, node = process.env.SYNOD_NODE?.trim() || undefined, init, json, restore: isRestore, read: from, join, help, ...own },
    words,
  } = readOptions(OPTIONS, copiesLast(process.argv.slice(2)));
  if (!isRestore) rejectPositionals(OPTIONS, words);
  if (help) console.log(HELP);
  else if (from !== undefined) await read(from, own.protocol === undefined ? undefined : choiceFrom('protocol', own.protocol, PROTOCOLS));
  else if (node === undefined)
    throw new UsageError(envFileMistakes(process.env, ['SYNOD_NODE'])[0]?.message ?? '--node ID is missing; see --help');
  else {
    const described = await nodeDeployment({ node, join, config, ...own }, process.env, console.error);
    const self = nodeOf(described, node);
    const deployment = withSecuritySettings(described, self, process.env);
    if (isRestore && words.length === 0)
      throw new UsageError('--restore needs an argument: a backup file, or copies of data directories, one per node');
    ignoreOutputErrors();
    if (!(await restoreStoreIfRequested(deployment, self, isRestore ? words : undefined)))
      await run(init ? { ...deployment, init } : deployment, self, json);
  }
} catch (error) {
  exitWithError(error instanceof SynodError && error.code.endsWith('_CREDENTIALS') ? new ConfigError(textOf(error)) : error);
}
