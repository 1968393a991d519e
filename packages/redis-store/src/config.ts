import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { textOfFile } from '@synod/core/text';
import { ConfigError } from './config-error.js';
import { configProblems, schemaFor } from './config-schema.js';
import { parseLenientJson } from './json.js';
import { type PeerTls, resolvePeerTlsPaths } from './peer-tls.js';
import type { ProtocolName } from './protocol-name.js';
import type { RedisSettings } from './redis-schema.js';
import type { ListenAddress } from './server/listen-address.js';
import type { AnnouncedAddress } from './server/settings.js';

export { ConfigError };

/** The configuration of one node of a deployment. */
export interface NodeConfig {
  readonly id: string;
  /** The address at which peers reach the node, and over TCP client nodes too. Unused with NATS, whose servers do the routing. */
  readonly address?: string | undefined;
  /** The address to bind, if it differs from `address`. */
  readonly listen?: string | undefined;
  /** The address on which the node listens for Redis clients, if it serves any. */
  readonly redis?: ListenAddress | undefined;
  /** The address at which Redis clients reach the node, if it differs from `redis`. */
  readonly announce?: AnnouncedAddress | undefined;
  /** The address on which the node listens for client nodes over ZeroMQ, if it serves any. */
  readonly client?: string | undefined;
  /** The address of the node's admin HTTP port, if it has one. */
  readonly operator?: ListenAddress | undefined;
  readonly roles?: readonly string[] | undefined;
}

/** The protocols that keep a log and elect a leader. */
export type LogProtocolName = Exclude<ProtocolName, 'epaxos'>;
/** True if the protocol has a single leader. Otherwise each node leads its own callers' commands. */
export const hasLeader = (protocol: ProtocolName): protocol is LogProtocolName => protocol !== 'epaxos';
export const TRANSPORTS = ['zmq', 'tcp', 'nats'] as const;
export type TransportName = (typeof TRANSPORTS)[number];
export const STORAGES = ['file', 'level', 'memory'] as const;
export type StorageName = (typeof STORAGES)[number];

/** The configuration of a store deployment. All its nodes use the same file. */
export interface KvConfig {
  /** The source of the configuration, for error messages. */
  readonly file: string;
  readonly cluster: string;
  readonly protocol: ProtocolName;
  /**
   * How reads are made linearizable: the leader checks with the others (`index`), the leader relies on a lease (`lease`), or a quorum is
   * asked without the leader (`quorum`).
   */
  readonly reads?: 'index' | 'lease' | 'quorum' | undefined;
  /** Whether a node accepts a replay of its log that gives other replies than the first execution. Refused by default. */
  readonly changedReplay?: 'refuse' | 'accept' | undefined;
  readonly transport: TransportName;
  /** The NATS servers. */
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
}

/** The consensus settings of a deployment. */
export type ConsensusSettings = Pick<KvConfig, 'protocol' | 'reads' | 'changedReplay'>;

/** Returns a node's data directory. */
export const dataDirectoryOf = ({ data }: KvConfig, { id }: NodeConfig): string => join(data, id);

/** Returns the location of a node's data for messages: its directory, or "memory". */
export const dataLocationText = (config: KvConfig, self: NodeConfig): string =>
  config.storage === 'memory' ? 'memory' : dataDirectoryOf(config, self);

export const acceptorsOf = ({ nodes }: KvConfig): readonly NodeConfig[] =>
  nodes.filter(({ roles }) => roles === undefined || roles.includes('acceptor'));

/** Returns the number of acceptors that must be running. */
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
    ...(config.redis && { redis: placed(config.redis, directory) }),
    ...('tls' in config && config.tls && { tls: resolvePeerTlsPaths(config.tls, directory) }),
  };
};

/** Resolves relative certificate paths against the directory of the configuration file. */
const placed = ({ tls, ...settings }: RedisSettings, directory: string): RedisSettings => ({
  ...settings,
  ...(tls && {
    tls: { cert: resolve(directory, tls.cert), key: resolve(directory, tls.key), ...(tls.ca && { ca: resolve(directory, tls.ca) }) },
  }),
});

/** Reads and validates a configuration file. Throws `ConfigError`. */
export const readConfig = (file: string): KvConfig => {
  let text: string;
  try {
    text = textOfFile(readFileSync(file));
  } catch (error) {
    // Editors on Windows add `.txt`, and Windows hides the extension.
    const longer = existsSync(`${file}.txt`) ? `; ${file}.txt exists, so rename that file` : '';
    throw new ConfigError(`${file}: cannot be read: ${(error as Error).message}${longer}`);
  }
  return parseConfig(parseLenientJson(text, file), file, dirname(resolve(file)));
};
