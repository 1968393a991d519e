import { join } from 'node:path';
import { ConfigurationError, StorageError, SynodError } from '@synod/core';
import { transportsIn } from '@synod/run/internal/settings';
import { ConfigError, dataDirectoryOf, type KvConfig, type NodeConfig, restorableNodesOf } from '../config.js';
import { withConfigKeys } from './rewrite-api-hints.js';
import { commandText } from './shell-command-hints.js';

/**
 * Rewords an error from starting a node for the operator: as a `ConfigError` with the file and key if a setting is unusable, or else as an
 * error that names the node and, for a storage error, its directory.
 */
export const startFailure = (thrown: unknown, config: KvConfig, self: NodeConfig): Error => {
  if (thrown instanceof ConfigError) return thrown;
  if (thrown instanceof ConfigurationError) return translateConfigurationError(thrown, config, self);
  if (thrown instanceof StorageError && thrown.code === 'FOREIGN_STORAGE')
    return new ConfigError(`${config.file}: data: ${textOf(thrown)}`);
  if (thrown instanceof StorageError) return storageFailure(thrown, config, self);
  const diagnosis = thrown instanceof SynodError ? thrown.diagnosis : undefined;
  // The ports of a ZeroMQ that the variables select are not those of the configuration.
  const hasOtherPorts = config.transport !== 'zmq' && transportsIn(process.env, config.transport).includes('zmq');
  if (diagnosis?.code === 'CANNOT_LISTEN' && !hasOtherPorts)
    return listenFailure(diagnosis.errno ?? (thrown as Error).message, config, self, diagnosis.option === 'door' ? 'client' : 'address');
  if (diagnosis?.code === 'NO_CLUSTER_FOUND')
    return new Error(
      `node ${self.id} did not start: CANNOT_JOIN: found no cluster ${JSON.stringify(diagnosis.cluster)} to join: set --join to the address of a running member, and --cluster to the name of its cluster. Attempts: ${diagnosis.attempts.join('; ')}`,
    );
  return new Error(`node ${self.id} did not start: ${textOf(thrown)}`);
};

/**
 * Builds the error to show when a node cannot listen on one of its ports. `key` names the setting with that address, and `code` is the
 * system's error code.
 */
export const listenFailure = (
  code: string,
  config: KvConfig,
  self: NodeConfig,
  key: 'address' | 'client' | 'redis' | 'operator',
): Error => {
  const name = `nodes[${config.nodes.indexOf(self)}].${key === 'address' && self.listen !== undefined ? 'listen' : key}`;
  const address = self[key];
  const found = typeof address === 'object' ? `${address.host}:${address.port}` : address;
  if (code === 'EADDRINUSE')
    return new Error(
      `node ${self.id} cannot listen at ${found}: the address is in use. If the store is already running there, use it or stop it; ` +
        `if it is another program, stop that or change ${name} in ${config.file}`,
    );
  return new ConfigError(
    `${config.file}: ${name}: found ${JSON.stringify(found)}, where node ${self.id} cannot listen (${code}); expected ${ADVICE_BY_ERROR_CODE[code] ?? 'an address of this machine'}`,
  );
};

const ADVICE_BY_ERROR_CODE: Readonly<Record<string, string>> = {
  EACCES: 'a port above 1023, or a path that this user may write',
  ENOENT: 'a path in a directory that exists',
};

/** Adds the node and its data directory to a storage error, at startup or later. */
export const storageFailure = (error: StorageError, config: KvConfig, self: NodeConfig): Error => {
  const directory = dataDirectoryOf(config, self);
  if (error.code === 'STORAGE_LOCKED')
    return new Error(
      `node ${self.id} cannot use ${directory} (STORAGE_LOCKED): another process, running or suspended, has locked it. If that is this store, ` +
        `use it or stop it; to run a second store, configure another "data" and other ports in a separate file (--config)`,
    );
  const advice = error.code === 'OLD_DATA' ? `. ${restoreText(config, self)}` : '';
  return new Error(`node ${self.id}, data in ${directory}: ${textOf(error)}${advice}`);
};

/**
 * Returns the advice for an `OLD_DATA` error: how to restore a new cluster from outdated copies of the nodes' data. Such copies cannot
 * simply be started together, so if a majority has old data this is the only remedy. The text is one line, because `npm start` prints only
 * a node's last line.
 */
const restoreText = (config: KvConfig, self: NodeConfig): string => {
  const { file, cluster, data, nodes } = config;
  const [first = self.id] = restorableNodesOf(config);
  const copies = `${data}-copies`;
  const command = [commandText('node'), '--node', first, '--config', file, '--restore', ...nodes.map(({ id }) => join(copies, id))];
  return (
    `Restoring ends the cluster, which the other nodes may still be serving. To restore, stop all nodes, move the copies out of the way ` +
    `(mv ${data} ${copies}), change "cluster" in ${file} from ${JSON.stringify(cluster)} to another name, and run ` +
    `${command.join(' ')} ; then start all nodes with that file, the others with empty data`
  );
};

/**
 * Rewords a `ConfigurationError` from Synod in terms of the configuration file: the transport's option names are replaced by the file's
 * keys.
 */
const translateConfigurationError = (error: ConfigurationError, config: KvConfig, self: NodeConfig): Error => {
  const { file, nodes } = config;
  if (error.code === 'CANNOT_LISTEN')
    return listenFailure((error.cause as NodeJS.ErrnoException | undefined)?.code ?? error.message, config, self, 'operator');
  if (error.code === 'NO_CREDENTIALS' || error.code === 'BAD_CREDENTIALS') return new ConfigError(textOf(error));
  if (error.code === 'BAD_TLS') return new ConfigError(`${file}: ${textOf(error.cause ?? error)}`);
  if (error.code === 'BAD_SERVER') return new ConfigError(`${file}: servers: ${textOf(error)}`);
  if (error.code === 'CHANGED_PROTOCOL' || (error.code === 'CHANGED_ACCEPTORS' && isOtherProtocol(error)))
    return new ConfigError(`${file}: protocol: ${withConfigKeys(textOf(error))}`);
  const option = error.diagnosis?.code === 'BAD_ENDPOINT' ? error.diagnosis.option : undefined;
  const node = nodes.find(({ id }) => option === `peers.${id}`) ?? self;
  const key = option === undefined ? '' : `[${nodes.indexOf(node)}].${option === 'clientBind' ? 'client' : 'address'}`;
  return new ConfigError(`${file}: nodes${key}: ${withConfigKeys(textOf(error))}`);
};

/**
 * True if a `CHANGED_ACCEPTORS` error means that the node was restarted with another protocol. The error's quorum descriptions show this:
 * those of Fast Paxos start with `fast-paxos/`, and those of Multi-Paxos do not.
 */
const isOtherProtocol = ({ diagnosis }: SynodError): boolean =>
  diagnosis?.code === 'QUORUMS_CHANGED' && diagnosis.before.startsWith('fast-paxos/') !== diagnosis.now.startsWith('fast-paxos/');

export const textOf = (thrown: unknown): string => {
  const message = thrown instanceof Error ? thrown.message : String(thrown);
  return thrown instanceof SynodError ? `${thrown.code}: ${message}` : message;
};
