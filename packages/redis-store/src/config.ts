import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { textOfFile } from '@synod/core/text';
import { ConfigError } from './config-error.js';
import { problemsIn, schemaFor } from './config-schema.js';
import { jsonIn } from './json.js';
import { type PeerTls, placedPeerTls } from './peer-tls.js';
import type { RedisSettings } from './redis-schema.js';
import type { ListenAt } from './server/redis-server.js';
import type { AnnouncedAddress } from './server/settings.js';

export { ConfigError };

export interface NodeConfig {
  readonly id: string;
  /** Where the node receives from the others, and over TCP from client nodes, too; over NATS the servers know. */
  readonly address?: string | undefined;
  /** Where it listens for that, if not at `address` itself. */
  readonly listen?: string | undefined;
  /** Where it receives from Redis clients, if it serves any. */
  readonly redis?: ListenAt | undefined;
  /** Where Redis clients reach it, if that differs from `redis`. */
  readonly announce?: AnnouncedAddress | undefined;
  /** Where it receives from client nodes over ZeroMQ, if it serves any. */
  readonly client?: string | undefined;
  /** Where it answers its operators, over HTTP, if it does. */
  readonly operator?: ListenAt | undefined;
  readonly roles?: readonly string[] | undefined;
}

export const PROTOCOLS = ['multi-paxos', 'fast-paxos', 'epaxos'] as const;
export type ProtocolName = (typeof PROTOCOLS)[number];
/** Those that keep a log, and elect a leader. */
export type LogProtocolName = Exclude<ProtocolName, 'epaxos'>;
/** Whether one node leads, or each the commands of its own callers. */
export const hasLeader = (protocol: ProtocolName): protocol is LogProtocolName => protocol !== 'epaxos';
export const TRANSPORTS = ['zmq', 'tcp', 'nats'] as const;
export type TransportName = (typeof TRANSPORTS)[number];
export const STORAGES = ['file', 'level', 'memory'] as const;
export type StorageName = (typeof STORAGES)[number];

/** A deployment of the store: the same file for all its nodes. */
export interface KvConfig {
  /** Where it was read, for messages. */
  readonly file: string;
  readonly cluster: string;
  readonly protocol: ProtocolName;
  /** Who makes sure that a read misses nothing: the leader, which asks the others unless it has a lease of them, or a quorum without it. */
  readonly reads?: 'index' | 'lease' | 'quorum' | undefined;
  /** Whether a node accepts a replay of its log that gives other replies than the first execution. Refused by default. */
  readonly changedReplay?: 'refuse' | 'accept' | undefined;
  readonly transport: TransportName;
  /** Of NATS. */
  readonly servers?: readonly string[] | undefined;
  readonly storage: StorageName;
  /** Absolute; each node keeps its files in a directory below, named by its id. */
  readonly data: string;
  readonly nodes: readonly NodeConfig[];
  /** Of a node that comes to a store that runs: where members of it listen. */
  readonly join?: readonly string[] | undefined;
  /** Encryption between nodes, over TCP; its paths are absolute. */
  readonly tls?: PeerTls | undefined;
  /** What holds for the Redis port of each node. */
  readonly redis?: RedisSettings | undefined;
}

/** How the nodes agree. */
export type Agreement = Pick<KvConfig, 'protocol' | 'reads' | 'changedReplay'>;

/** Where a node keeps its files. */
export const dataOf = ({ data }: KvConfig, { id }: NodeConfig): string => join(data, id);

/** The same, to be told. */
export const dataTextOf = (config: KvConfig, self: NodeConfig): string => (config.storage === 'memory' ? 'memory' : dataOf(config, self));

export const acceptorsOf = ({ nodes }: KvConfig): readonly NodeConfig[] =>
  nodes.filter(({ roles }) => roles === undefined || roles.includes('acceptor'));

/** How many of them must run. */
export const majorityOf = (acceptors: readonly NodeConfig[]): number => Math.floor(acceptors.length / 2) + 1;

/** Throws `ConfigError`, with one line for each problem. `directory` is where a relative `data` begins: that of the file. */
export const parseConfig = (input: unknown, file: string, directory: string): KvConfig => {
  const parsed = schemaFor(input).safeParse(input);
  const problems = problemsIn(parsed, input);
  if (problems.length > 0) throw new ConfigError(...problems.map((problem) => `${file}: ${problem}`));
  const config = parsed.data!;
  return {
    file,
    ...config,
    data: resolve(directory, config.data),
    ...(config.redis && { redis: placed(config.redis, directory) }),
    ...('tls' in config && config.tls && { tls: placedPeerTls(config.tls, directory) }),
  };
};

/** Certificates lie where the file does, unless it says otherwise. */
const placed = ({ tls, ...settings }: RedisSettings, directory: string): RedisSettings => ({
  ...settings,
  ...(tls && {
    tls: { cert: resolve(directory, tls.cert), key: resolve(directory, tls.key), ...(tls.ca && { ca: resolve(directory, tls.ca) }) },
  }),
});

/** Throws `ConfigError`. */
export const readConfig = (file: string): KvConfig => {
  let text: string;
  try {
    text = textOfFile(readFileSync(file));
  } catch (error) {
    // Windows shows no such endings, and editors there add them.
    const longer = existsSync(`${file}.txt`) ? `; there is ${file}.txt: rename that` : '';
    throw new ConfigError(`${file}: cannot be read: ${(error as Error).message}${longer}`);
  }
  return parseConfig(jsonIn(text, file), file, dirname(resolve(file)));
};
