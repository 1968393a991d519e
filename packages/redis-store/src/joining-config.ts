import { type KvConfig, parseConfig, readConfig } from './config.js';
import { choiceFrom, UsageError } from './program.js';
import { BROKERLESS_TRANSPORTS, transportOfMembers } from './usual-transport.js';

/** The options of a node that joins a running store. */
export interface JoinOptions {
  readonly node: string;
  /** The addresses of existing members, separated by commas. */
  readonly join: string;
  /** The deployment's configuration file, if it lists this node. Otherwise the following options describe the node. */
  readonly config?: string | undefined;
  readonly address?: string | undefined;
  readonly redis?: string | undefined;
  readonly announce?: string | undefined;
  readonly operator?: string | undefined;
  readonly data?: string | undefined;
  readonly cluster?: string | undefined;
  /** The store's protocol. Default: Multi-Paxos. */
  readonly protocol?: string | undefined;
  /** The store's transport. Default: the one that its members use. */
  readonly transport?: string | undefined;
}

/**
 * Builds the configuration of a joining node, which learns the other members from the store. Rejects with `UsageError` or `ConfigError`.
 */
export const joiningConfig = async ({
  node: id,
  join,
  config,
  address,
  redis,
  announce,
  operator,
  data = '.synod',
  cluster = 'demo',
  protocol,
  transport,
}: JoinOptions): Promise<KvConfig> => {
  const places = join.split(',').map((place) => place.trim());
  if (config !== undefined) return joined(readConfig(config), places);
  if (address === undefined)
    throw new UsageError('--join requires --address, such as --address tcp://10.0.0.4:7101, or a --config that lists the node');
  const self = {
    id,
    address,
    ...(redis !== undefined && { redis }),
    ...(announce !== undefined && { announce }),
    ...(operator !== undefined && { operator }),
  };
  const deployment = {
    cluster,
    transport:
      transport === undefined ? await transportOfMembers(places, data, id) : choiceFrom('transport', transport, BROKERLESS_TRANSPORTS),
    data,
    nodes: [self],
    ...(protocol !== undefined && { protocol }),
  };
  return joined(parseConfig(deployment, 'the options', process.cwd()), places);
};

const joined = (config: KvConfig, join: readonly string[]): KvConfig => {
  if (config.protocol !== 'epaxos') return { ...config, join };
  throw new UsageError(
    '--join is not supported with the protocol "epaxos", whose members are fixed. It requires "multi-paxos" or "fast-paxos"',
  );
};
