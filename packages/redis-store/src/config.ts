import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { readSettingsFile, textOfFile } from '@synod/core/internal/text';
import { ConfigError, type PeerTls } from '@synod/run/internal/settings';
import { configProblems, schemaFor } from './config-schema.js';
import { parseLenientJson } from './lenient-json.js';
import type { NodeConfig } from './node-config-type.js';
import type { ProtocolName } from './protocol-name.js';
import type { RedisSettings } from './redis-settings-schema.js';

export { ConfigError, type NodeConfig };

export type LogProtocolName = Exclude<ProtocolName, 'epaxos'>;
/** True if the consensus protocol elects a single leader. EPaxos does not: there each node coordinates the commands of its own clients. */
export const hasLeader = (protocol: ProtocolName): protocol is LogProtocolName => protocol !== 'epaxos';
export const TRANSPORTS = ['zmq', 'tcp', 'nats'] as const;
export type TransportName = (typeof TRANSPORTS)[number];
export const STORAGES = ['file', 'level', 'memory'] as const;
export type StorageName = (typeof STORAGES)[number];

/** The configuration of a store deployment. All its nodes use the same file. */
export interface KvConfig {
  /** Where the configuration came from, usually the path of its file. Error messages quote it. */
  readonly file: string;
  readonly cluster: string;
  /** True founds the store at this start. Only the flag `--init` sets it. */
  readonly init?: true;
  readonly protocol: ProtocolName;
  /** The protocol that the store first started with. With it, the store switches to `protocol` once all members ask for that. */
  readonly startedAs?: LogProtocolName | undefined;
  /**
   * How reads are made linearizable: the leader confirms its leadership with the other nodes (`index`), the leader relies on a lease
   * (`lease`), or a quorum is asked without the leader (`quorum`).
   */
  readonly reads?: 'index' | 'lease' | 'quorum' | undefined;
  /**
   * What a node does if replaying its log gives different replies than the first execution, as after an upgrade: stop (`refuse`, the
   * default) or keep the new outcome (`accept`).
   */
  readonly changedReplay?: 'refuse' | 'accept' | undefined;
  readonly transport: TransportName;
  readonly servers?: readonly string[] | undefined;
  readonly storage: StorageName;
  /** The absolute path of the data directory. Each node keeps its files in a subdirectory named after its id. */
  readonly data: string;
  readonly nodes: readonly NodeConfig[];
  /** For a node that joins a running store: the addresses of existing members. */
  readonly join?: readonly string[] | undefined;
  /** TLS between nodes, for the TCP transport. The paths are absolute. */
  readonly tls?: PeerTls | undefined;
  /** The settings of every node's Redis port. */
  readonly redis?: RedisSettings | undefined;
  /** A second password of the default Redis user, during a rotation. Only the environment sets it. */
  readonly alternatePassword?: string | undefined;
}

export type ConsensusSettings = Pick<KvConfig, 'protocol' | 'startedAs' | 'reads' | 'changedReplay'>;

export const dataDirectoryOf = ({ data }: KvConfig, { id }: NodeConfig): string => join(data, id);

/** Returns the location of a node's data for messages: its directory, or "memory". */
export const dataLocationText = (config: KvConfig, self: NodeConfig): string =>
  config.storage === 'memory' ? 'memory' : dataDirectoryOf(config, self);

export const acceptorsOf = ({ nodes }: KvConfig): readonly NodeConfig[] =>
  nodes.filter(({ roles }) => roles === undefined || roles.includes('acceptor'));

/** Returns the ids of the nodes that can hold restored data, because they vote and keep a replica. */
export const restorableNodesOf = (config: KvConfig): readonly string[] =>
  acceptorsOf(config).flatMap(({ id, roles }) => (roles === undefined || roles.includes('learner') ? id : []));

export const majorityOf = (acceptors: readonly NodeConfig[]): number => Math.floor(acceptors.length / 2) + 1;

/**
 * Validates a configuration. Throws `ConfigError`, with one line per problem. A relative `data` is resolved against `directory`, the file's
 * directory.
 */
export const parseConfig = (input: unknown, file: string, directory: string): KvConfig => {
  const parsed = schemaFor(input).safeParse(input);
  const problems = configProblems(parsed, input);
  if (problems.length > 0) throw new ConfigError(...problems.map((problem) => `${file}: ${problem}`));
  const config = parsed.data!;
  return {
    file,
    ...config,
    data: resolve(directory, config.data),
    ...(config.redis?.tls && { redis: { ...config.redis, tls: resolveTlsPaths(config.redis.tls, directory) } }),
    ...('tls' in config && config.tls && { tls: resolveTlsPaths(config.tls, directory) }),
  };
};

const resolveTlsPaths = <Tls extends NonNullable<RedisSettings['tls']>>(tls: Tls, directory: string): Tls => ({
  ...tls,
  cert: resolve(directory, tls.cert),
  key: resolve(directory, tls.key),
  ...(tls.ca && { ca: resolve(directory, tls.ca) }),
});

/** Reads and validates a configuration file. Throws `ConfigError`. */
export const readConfig = (file: string): KvConfig => {
  let text: string;
  try {
    text = textOfFile(readSettingsFile(file));
  } catch (error) {
    // Editors on Windows add `.txt`, and Windows hides the extension.
    const hint = existsSync(`${file}.txt`) ? `; ${file}.txt exists, so rename that file` : '';
    throw new ConfigError(`${file}: cannot be read: ${(error as Error).message}${hint}`);
  }
  return parseConfig(parseLenientJson(text, file), file, dirname(resolve(file)));
};
