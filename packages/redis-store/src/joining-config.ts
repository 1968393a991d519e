import { type KvConfig, parseConfig, readConfig } from './config.js';
import { choiceFrom, UsageError } from './program.js';
import { transportOfMembers, UNAIDED } from './usual-transport.js';

/** What a node is told that comes to a store that runs. */
export interface Joining {
  readonly node: string;
  /** Where members listen, with commas between. */
  readonly join: string;
  /** The file of the deployment, if it lists this node too; else the rest is given. */
  readonly config?: string | undefined;
  readonly address?: string | undefined;
  readonly redis?: string | undefined;
  readonly announce?: string | undefined;
  readonly operator?: string | undefined;
  readonly data?: string | undefined;
  readonly cluster?: string | undefined;
  /** That of the store; Multi-Paxos unless said. */
  readonly protocol?: string | undefined;
  /** That of the store; what its members speak unless said. */
  readonly transport?: string | undefined;
}

/** The configuration of that node alone: the store tells it who the others are. Rejects with `UsageError` and `ConfigError`. */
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
}: Joining): Promise<KvConfig> => {
  const places = join.split(',').map((place) => place.trim());
  if (config !== undefined) return joined(readConfig(config), places);
  if (address === undefined)
    throw new UsageError(
      '--join: found without --address; allowed is with it, such as --address tcp://10.0.0.4:7101, or with a --config that lists the node',
    );
  const self = {
    id,
    address,
    ...(redis !== undefined && { redis }),
    ...(announce !== undefined && { announce }),
    ...(operator !== undefined && { operator }),
  };
  const deployment = {
    cluster,
    transport: transport === undefined ? await transportOfMembers(places, data, id) : choiceFrom('transport', transport, UNAIDED),
    data,
    nodes: [self],
    ...(protocol !== undefined && { protocol }),
  };
  return joined(parseConfig(deployment, 'the options', process.cwd()), places);
};

const joined = (config: KvConfig, join: readonly string[]): KvConfig => {
  if (config.protocol !== 'epaxos') return { ...config, join };
  throw new UsageError(
    '--join: found with the protocol "epaxos", whose members are for good those that the store began with; allowed is it with "multi-paxos" and "fast-paxos"',
  );
};
