import { setTimeout as sleep } from 'node:timers/promises';
import { type Logger, type NodeEvent, StorageError } from '@synod/core';
import type { NodeMessage } from './cluster/node-process.js';
import { ConfigError, dataLocationText, type KvConfig, type NodeConfig, PROTOCOLS } from './config.js';
import { startStoreNode } from './deployment.js';
import { addressesOf, serverSettingsOf } from './door-settings.js';
import { ENVIRONMENT_HELP } from './environment-config.js';
import { withSecuritySettings } from './environment-guards.js';
import { onlyPeersRequirePassword } from './guard-of-others.js';
import { hasPersistedData } from './kept-data.js';
import { nodeDeployment } from './node-deployment.js';
import { eventText } from './operator/event-text.js';
import { operatorAddresses } from './operator/operator-addresses.js';
import { OperatorPort } from './operator/operator-port.js';
import { listenFailure, startFailure, storageFailure, textOf } from './operator/start-failure.js';
import { throttleEvents } from './operator/throttle-events.js';
import { withProgress } from './operator/with-progress.js';
import {
  choiceFrom,
  EXIT_FAILURE,
  exitOnBrokenPipe,
  exitWithError,
  ignoreOutputErrors,
  killWithError,
  logLine,
  readOptions,
  rejectPositionals,
  UsageError,
} from './program.js';
import { read } from './recovery/read.js';
import { restore } from './recovery/restore.js';
import { effectiveMaxClients } from './server/descriptors.js';
import { RedisServer } from './server/redis-server.js';
import { writeTransportMarker, writeTransportMarkerIfNew } from './usual-transport.js';

const HELP = `Runs one node of the replicated store, and serves Redis clients.

  redis-store node --node ID [--config FILE] [--json]
  redis-store node --node ID --join ADDRESS --address ADDRESS [--redis HOST:PORT] [--announce HOST[:PORT]] [--operator HOST:PORT]
                   [--data DIR] [--cluster NAME]
  redis-store node --node ID [--config FILE] --restore FROM…
  redis-store node --read FROM [--protocol epaxos]

  --node ID      which node of the file this process is
  --config FILE  the deployment, the same for all its nodes; unless given: a, b, c on this machine, as "redis-store start" has them
  --join ADDRESS where a member of a running store listens to the others, such as tcp://10.0.0.1:7101: the node learns the rest there. Then
                 "synod members add ID" takes it in. --address is where this node listens and is found, --redis where it serves Redis
                 clients, --operator where it answers operators, --data the directory above that of its data (.synod), --cluster the
                 name of the store (demo), --protocol fast-paxos if that is what it agrees by. Or --config, if the file lists the node.
                 The next starts are the same; it asks nobody any more
  --json         what the node tells, one JSON object a line, instead of sentences
  --restore FROM… begins a new cluster instead: makes the data of this node from the file of a backup, or from copies of an old cluster's
                 data, one directory a node, as many as there are, made at whatever time. FILE must give the new cluster another name
                 ("cluster"). The copies are only read; the other nodes begin with empty data
  --read FROM    writes to stdout what the file of a backup holds, or the data directory of one node, as commands for "redis-cli --pipe",
                 and to stderr how far that goes. Starts nothing, and changes nothing there. If a node agreed by epaxos, --protocol must say
                 so
  --help         this text

FILE is JSON, in which comments may stand:

  { "cluster": "demo", "data": ".synod",
    "nodes": [ { "id": "a", "address": "tcp://127.0.0.1:7101", "redis": "127.0.0.1:7001" }, … ] }

"address" is where the node listens to the others, and where they find it; "redis", which may be left out, where it serves Redis
clients; "listen", where it listens instead if "address" is none of its own, such as "tcp://0.0.0.0:7101". A node may have "roles", a list of proposer, leader, acceptor, learner. Client nodes come in at "address", too. The nodes
talk over TCP unless "transport" is "zmq" or "nats", the same for all of them at any time. Over ZeroMQ a node may have "client",
an endpoint where client nodes come in; over NATS nodes have no "address", and the file has "servers", a list such as
["nats://127.0.0.1:4222"]. "protocol" is "multi-paxos" unless it is "fast-paxos", and stays what it was when the data were first
written; "storage" is "file" unless it is "level" or "memory". A relative "data" begins at the file's directory; each node has a
directory in it.

"announce" at a node, "HOST" or "HOST:PORT", is where Sentinel replies send its Redis clients. Set it behind a port mapping, or to the
name in the TLS certificate. With --join, use --announce.

"operator" at a node, such as "127.0.0.1:7300", is where it answers operators, over HTTP: /livez, /readyz, /metrics, /status (@synod/operator).
Who acts there gives the token that the node has in its environment, SYNOD_TOKEN; if it has none, only programs on its machine may.

"reads": "lease" lets the node that leads answer reads without asking the others. That relies on clocks: where virtual machines are
suspended, a read may miss what was written meanwhile (docs/calls.md). It is "index" unless given, and may be changed one node after the other.

"redis" beside "nodes", which may be left out, is for the Redis port of every node: an object with "requirepass", a password; "users", such
as { "shop": "its password" }; "tls", with the paths "cert" and "key", and "ca" if clients must have certificates too; "timeout", the
seconds after which a silent client is disconnected; "maxclients", 1000 unless given.

"tls" beside "nodes", which may be left out, encrypts what nodes say to each other over TCP, and lets in those alone who have a certificate: an
object with the paths "key", "cert" and "ca", in which {node} stands for the id of each node. docs/security.md tells how to make them.

${ENVIRONMENT_HELP}

What the node tells goes to stdout, why it ended to stderr. It exits with 2 if it was called or configured wrongly, with 1 if it
failed, with 0 after SIGINT or SIGTERM, which stop it cleanly; if its disk does not answer within seconds it kills itself.
`;

/**
 * Max time in ms for a clean stop once the clients are disconnected: 1 s to save states, 4 s for the storage to report a hung disk, and 1 s
 * to spare.
 */
const SHUTDOWN_TIMEOUT_MS = 6_000;
/** Interval in ms between progress messages during a long recovery. */
const RECOVERY_PROGRESS_INTERVAL_MS = 5_000;

/** Max time in ms to wait for other members to report whether they require a Redis password. */
const PASSWORD_CHECK_TIMEOUT_MS = 5_000;
const CLIENTS_REFUSED_REASON =
  'the other members want a password of them, and this node was given none: start it again with SYNOD_REDIS_PASSWORD, or SYNOD_REDIS_PASSWORD_FILE';

type EventReporter = (event: NodeEvent) => void;

const teller = ({ id: self, operator }: NodeConfig, json: boolean): EventReporter =>
  json
    ? (event) => logLine(JSON.stringify({ time: new Date().toISOString(), self, ...event }))
    : (event) => logLine(`node ${self} ${eventText(event, self, operator !== undefined)}`);

/** Sends a message to the parent process, if that is `npm start`, the demo or a test. */
const report = (message: NodeMessage): void => {
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
};

const loggerOf = (tell: EventReporter): Logger => {
  const log = (message: string, details?: object): void => tell({ event: 'storage', reason: message, ...details });
  return { debug: () => {}, info: log, warn: log, error: log };
};

const listen = async (server: RedisServer, config: KvConfig, self: NodeConfig): Promise<void> => {
  if (self.redis === undefined) return;
  await server.listen(self.redis).catch((error: NodeJS.ErrnoException) => {
    throw listenFailure(error.code ?? error.message, config, self, 'redis');
  });
};

const placesOf = ({ servers }: KvConfig, { redis, address, client }: NodeConfig, operators?: string): object => ({
  ...(redis !== undefined && { redis: `${redis.host}:${redis.port}` }),
  peers: address ?? servers?.join(', '),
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
  const tell = teller(self, json);
  // Until the node runs there is nothing to close. Exiting leaves the same state as a crash.
  let stop = (): void => process.exit(0);
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop());
  // Do not outlive the parent process.
  process.on('disconnect', () => stop());

  const data = dataLocationText(config, self);
  const wanted = serverSettingsOf(config);
  const { maxclients, why: whyFewer } = effectiveMaxClients(wanted.maxclients);
  const settings = { ...wanted, maxclients, hasOperators: self.operator !== undefined, ...addressesOf(config, self) };
  if (whyFewer !== undefined && self.redis !== undefined) tell({ event: 'lets in fewer clients', reason: whyFewer });
  const port = new OperatorPort(self, process.env, operatorAddresses(config, self));
  writeTransportMarkerIfNew(config, self);
  let waitsFor: unknown;
  const hear: EventReporter = (event) => {
    if (event.event === 'waiting') waitsFor = event.reason;
    tell(event);
  };
  const recovers = hasPersistedData(config, self);
  const starting = startStoreNode(config, self, loggerOf(tell), hear, port.parts).catch((error) => {
    throw startFailure(error, config, self);
  });
  const backend = await withProgress(starting, RECOVERY_PROGRESS_INTERVAL_MS, (seconds) =>
    tell({
      event: recovers ? 'still recovering' : 'still starting',
      data,
      ...(config.servers && { servers: config.servers.join(', ') }),
      ...(config.join && { join: config.join.join(', ') }),
      // A joining node has no data to recover, so the last reason for waiting is the only cause of delay.
      ...(config.join && waitsFor !== undefined && { reason: waitsFor }),
      seconds,
    }),
  );
  writeTransportMarker(config, self);
  const { node } = backend;
  node.failure$.subscribe((error) =>
    exitWithError(error instanceof StorageError ? storageFailure(error, config, self) : new Error(`node ${id} failed: ${textOf(error)}`)),
  );
  node.events$.subscribe(report);
  node.events$.pipe(throttleEvents()).subscribe(tell);

  const server = new RedisServer(backend, settings);
  const close = async (): Promise<void> => {
    await server.close();
    setTimeout(() => killWithError(new Error(`node ${id} did not stop in ${SHUTDOWN_TIMEOUT_MS} ms`)), SHUTDOWN_TIMEOUT_MS).unref();
    await node.stop();
    process.exit(0);
  };
  stop = () => {
    port.stopping();
    stop = () => process.exit(EXIT_FAILURE);
    close().catch((error) => (error instanceof StorageError ? killWithError(storageFailure(error, config, self)) : exitWithError(error)));
  };

  const guarded = onlyPeersRequirePassword(config, node);
  const shut = (): void => {
    port.shut(CLIENTS_REFUSED_REASON);
    tell({ event: 'lets no Redis clients in', reason: CLIENTS_REFUSED_REASON });
  };
  // Nodes of older versions never reply, so the wait is limited.
  const isShut = self.redis !== undefined && (await Promise.race([guarded, sleep(PASSWORD_CHECK_TIMEOUT_MS, false, { ref: false })]));
  if (isShut) shut();
  else {
    await listen(server, config, self);
    port.opened(() => (self.redis === undefined ? undefined : server.whyNotReady));
    void guarded.then((are) => (are && self.redis !== undefined ? server.close().then(shut) : undefined));
  }
  tell({ event: 'listening', ...placesOf(config, isShut ? { ...self, redis: undefined } : self, port.url), data });
  report('listening');
};

/**
 * Moves the backups and directories that follow `--restore` to the end of the arguments, where positional arguments are read. Other options
 * may come after them.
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
  transport: { type: 'string' },
  help: { type: 'boolean', short: 'h', default: false },
} as const;

exitOnBrokenPipe();
try {
  const {
    values: { config, node = process.env.SYNOD_NODE?.trim() || undefined, json, restore: restores, read: from, join, help, ...own },
    words,
  } = readOptions(OPTIONS, copiesLast(process.argv.slice(2)));
  if (!restores) rejectPositionals(OPTIONS, words);
  if (help) console.log(HELP);
  else if (from !== undefined) await read(from, own.protocol === undefined ? undefined : choiceFrom('protocol', own.protocol, PROTOCOLS));
  else if (node === undefined) throw new UsageError('--node ID is missing; --help tells more');
  else {
    const described = await nodeDeployment({ node, join, config, ...own }, process.env, console.error);
    const self = nodeOf(described, node);
    const deployment = withSecuritySettings(described, self, process.env);
    if (restores && words.length === 0)
      throw new UsageError('--restore: found nothing behind it; allowed are the file of a backup, or copies of data, one directory a node');
    ignoreOutputErrors();
    if (restores) await restore(deployment, self, words);
    else await run(deployment, self, json);
  }
} catch (error) {
  exitWithError(error);
}
