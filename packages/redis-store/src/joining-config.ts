import { dataParentIn } from '@synod/run/internal/settings';
import { choiceFrom, UsageError } from './cli-helpers.js';
import { ConfigError, type KvConfig, parseConfig, readConfig } from './config.js';
import { storeLaunch } from './default-config.js';
import { BROKERLESS_TRANSPORTS, transportOfMembers } from './default-transport.js';

export interface JoinOptions {
  readonly node: string;
  /** The addresses of existing members, separated by commas. */
  readonly join: string;
  /**
   * The store's configuration file, if it lists the joining node. Without it, the node's addresses come from the other command-line
   * options.
   */
  readonly config?: string | undefined;
  readonly address?: string | undefined;
  readonly redis?: string | undefined;
  readonly announce?: string | undefined;
  readonly operator?: string | undefined;
  readonly data?: string | undefined;
  readonly cluster?: string | undefined;
  /** The store's protocol. Default: Multi-Paxos. */
  readonly protocol?: string | undefined;
  /** The store's `startedAs`, if it has that key. */
  readonly 'started-as'?: string | undefined;
  /** The network transport with which the joining node reaches the store. Default: the one that the existing members use. */
  readonly transport?: string | undefined;
}

/**
 * Builds the configuration of a joining node, which learns the other members from the store. Rejects with `UsageError` or `ConfigError`.
 */
export const joiningConfig = async (options: JoinOptions): Promise<KvConfig> => {
  const { node: id, join, config, address, redis, announce, operator, cluster = 'demo', protocol, transport } = options;
  const seeds = join.split(',').map((seed) => seed.trim());
  if (config !== undefined) return withJoin(readConfig(config), seeds);
  if (address === undefined)
    throw new UsageError('--join requires --address, such as --address tcp://10.0.0.4:7101, or a --config that lists the node');
  const data = dataParentOf(options.data, id);
  const deployment = {
    cluster,
    transport:
      transport === undefined ? await transportOfMembers(seeds, data, id) : choiceFrom('transport', transport, BROKERLESS_TRANSPORTS),
    data,
    nodes: [{ id, address, redis, announce, operator }],
    protocol,
    startedAs: options['started-as'],
  };
  return withJoin(parseConfig(deployment, 'the options', process.cwd()), seeds);
};

const dataParentOf = (data: string | undefined, id: string): string => {
  try {
    return dataParentIn({ SYNOD_DATA: data }, id, storeLaunch());
  } catch (error) {
    throw error instanceof ConfigError ? new UsageError(error.message.replace('SYNOD_DATA', '--data')) : error;
  }
};

const withJoin = (config: KvConfig, join: readonly string[]): KvConfig => {
  if (config.protocol !== 'epaxos') return { ...config, join };
  throw new UsageError(
    '--join is not supported with the protocol "epaxos", whose members are fixed. It requires "multi-paxos" or "fast-paxos"',
  );
};
