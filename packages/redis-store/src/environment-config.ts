import { dataParentIn, type Environment, nonEmpty, PLACEMENT_VARIABLES, placementIn, transportsIn } from '@synod/run/internal/settings';
import { ConfigError, type KvConfig, parseConfig } from './config.js';
import { storeLaunch } from './default-config.js';

export const ENVIRONMENT_HELP = `Without --config and --join, the deployment can be configured by environment variables, as in containers:

  SYNOD_PEERS      the store's initial nodes and their TCP addresses: a=kv-a:7101,b=kv-b:7101,c=kv-c:7101
  SYNOD_NODE       this node's id, unless --node is given. If SYNOD_PEERS does not list it, it joins those nodes (see --join)
  SYNOD_ADDRESS    the address of a joining node, such as kv-d:7101
  SYNOD_LISTEN     where the node listens for peers. Default: its own address, or all interfaces if that is a host name other than localhost
  SYNOD_CLUSTER    the name of the store (demo)
  SYNOD_DATA       the parent of its data directory. Required for a new node
  SYNOD_REDIS      where it serves Redis clients, HOST:PORT
  SYNOD_ANNOUNCE   where Sentinel replies send its Redis clients, HOST or HOST:PORT
  SYNOD_OPERATOR   its admin address, HOST:PORT

Any of these without SYNOD_PEERS is an error. Names are looked up at each connection, so nodes may get other addresses.
These variables also apply with --config and --join:

  SYNOD_REDIS_PASSWORD   the password for Redis clients, like "requirepass" in a file
  SYNOD_REDIS_TLS_KEY, SYNOD_REDIS_TLS_CERT   the paths for TLS on the Redis port. SYNOD_REDIS_TLS_CA also requires client certificates
  SYNOD_REDIS_MAXCLIENTS   the max number of Redis clients (1000)
  SYNOD_MAXMEMORY  the node's memory budget, such as 2gb. It overrides "maxmemory" in a file
  SYNOD_TLS_KEY, SYNOD_TLS_CERT, SYNOD_TLS_CA   paths as in "tls" of a file
  SYNOD_TLS_WILDCARD   true if the nodes share a wildcard certificate
  SYNOD_TRANSPORT  tcp, nats or zmq. With SYNOD_TRANSPORT_FROM, it swaps the transport in one rolling restart
  SYNOD_NATS_URL   the NATS servers. packages/run/README.md lists the credentials of NATS and ZeroMQ
  SYNOD_TOKEN      the token for operators
  SYNOD_REDIS_PASSWORD_ALTERNATE, SYNOD_TOKEN_ALTERNATE   a second password or token that is accepted during a rotation
  SYNOD_AUTO_JOIN  true if the node adds itself when it is new, and replaces itself when it has lost its data
  SYNOD_REFUSE_AUTO_JOIN
                   true if the node, while it leads, refuses new nodes that add themselves
  SYNOD_SEEDS      addresses of nodes that were added later: kv-d:7101,kv-e:7101. A node without data asks them for its store
  SYNOD_RESTORE    another spelling of --restore, with commas between the paths
  SYNOD_RESTORE_CONFIRM   the new store's name, to accept that restored data directories may lack acknowledged writes

Secrets can be stored in files: add _FILE to the name, as in SYNOD_TOKEN_FILE, and give the path.`;

/** Stands in for the file name in messages about a configuration from the environment. */
export const ENVIRONMENT = 'the environment';

/** The variables that describe a deployment. They apply only without `--config` and `--join`. */
export const DEPLOYMENT_VARIABLES = [...PLACEMENT_VARIABLES, 'SYNOD_REDIS', 'SYNOD_ANNOUNCE'];

export const isInEnvironment = ({ SYNOD_PEERS }: Environment): boolean => nonEmpty(SYNOD_PEERS) !== undefined;

/**
 * Builds the configuration of node `id` from the environment, except for the security settings (see `withSecuritySettings`). Throws `ConfigError`,
 * which names the variables.
 */
export const environmentConfig = (env: Environment, id: string, directory = process.cwd()): KvConfig => {
  const { peers, isJoining, address, listen } = placementIn(env, id, transportsIn(env).join() === 'nats');
  const hasOnlyNames = address === id;
  const self = {
    id,
    ...(!hasOnlyNames && { address, listen }),
    redis: nonEmpty(env.SYNOD_REDIS),
    announce: nonEmpty(env.SYNOD_ANNOUNCE),
    operator: nonEmpty(env.SYNOD_OPERATOR),
  };
  const deployment = {
    cluster: nonEmpty(env.SYNOD_CLUSTER) ?? 'demo',
    data: dataParentIn(env, id, storeLaunch(directory)),
    nodes: isJoining ? [self] : peers.map((peer) => (peer.id === id ? self : hasOnlyNames ? { id: peer.id } : peer)),
    ...(hasOnlyNames && { transport: 'nats' }),
  };
  const config = parseWithVariableNames(deployment, directory, isJoining);
  return isJoining ? { ...config, join: peers.map((peer) => peer.address) } : config;
};

const parseWithVariableNames = (deployment: object, directory: string, isJoining: boolean): KvConfig => {
  try {
    return parseConfig(deployment, ENVIRONMENT, directory);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const inVariables = error.message
      .replaceAll(new RegExp(`^${ENVIRONMENT}: ([^:]+):`, 'gm'), (_, key: string) => `${variableOf(key, isJoining)}:`)
      .replaceAll(/\bnodes\[\d+\]\.\w+/g, (key) => variableOf(key, isJoining));
    throw new ConfigError(...inVariables.split('\n'));
  }
};

/** Returns the environment variable that corresponds to a key of the configuration file. */
const variableOf = (key: string, isJoining: boolean): string => {
  const name = key.slice(key.lastIndexOf('.') + 1);
  if (name === 'id') return isJoining ? 'SYNOD_NODE' : 'SYNOD_PEERS';
  if (name === 'address') return isJoining ? 'SYNOD_ADDRESS' : 'SYNOD_PEERS';
  return `SYNOD_${key.startsWith('tls.') ? 'TLS_' : ''}${name.toUpperCase()}`;
};
