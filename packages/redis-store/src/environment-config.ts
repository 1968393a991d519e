import { ConfigError, type KvConfig, parseConfig } from './config.js';
import { describeValue } from './describe-value.js';
import type { Environment } from './secrets.js';

export const ENVIRONMENT_HELP = `Without --config and --join, the deployment can be configured by environment variables, as in containers:

  SYNOD_PEERS      the store's initial nodes and their TCP addresses: a=kv-a:7101,b=kv-b:7101,c=kv-c:7101
  SYNOD_NODE       this node's id, unless --node is given. If SYNOD_PEERS does not list it, it joins those nodes (see --join)
  SYNOD_ADDRESS    the address of a joining node, such as kv-d:7101
  SYNOD_LISTEN     where the node listens for peers. Default: its own address, or all interfaces if that is a host name other than localhost
  SYNOD_CLUSTER    the name of the store (demo)
  SYNOD_DATA       the parent of its data directory (.synod)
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
  SYNOD_TOKEN      the token for operators

Secrets can be stored in files: SYNOD_REDIS_PASSWORD_FILE and SYNOD_TOKEN_FILE are their paths.`;

/** Stands in for the file name in messages about a configuration from the environment. */
export const ENVIRONMENT = 'the environment';

/** The variables that describe a deployment. They apply only without `--config` and `--join`. */
export const DEPLOYMENT_VARIABLES = ['PEERS', 'NODE', 'ADDRESS', 'LISTEN', 'CLUSTER', 'DATA', 'REDIS', 'ANNOUNCE', 'OPERATOR'].map(
  (name) => `SYNOD_${name}`,
);

/** True if the store is configured through environment variables, which is the case when SYNOD_PEERS is set and not empty. */
export const isInEnvironment = ({ SYNOD_PEERS }: Environment): boolean => nonEmpty(SYNOD_PEERS) !== undefined;

/**
 * Builds the configuration of node `id` from the environment, except for the security settings (see `withSecuritySettings`). Throws `ConfigError`,
 * which names the variables.
 */
export const environmentConfig = (env: Environment, id: string, directory = process.cwd()): KvConfig => {
  const peers = peersIn(nonEmpty(env.SYNOD_PEERS) ?? '');
  const listed = peers.find((peer) => peer.id === id);
  if (listed === undefined && nonEmpty(env.SYNOD_ADDRESS) === undefined)
    throw new ConfigError(
      `SYNOD_ADDRESS: not set, and SYNOD_PEERS does not list node ${id}; to join these nodes, set it to this node's address, such as kv-${id}:7101`,
    );
  const address = listed?.address ?? endpointOf(env.SYNOD_ADDRESS!);
  const listen = nonEmpty(env.SYNOD_LISTEN);
  const self = {
    id,
    address,
    listen: listen === undefined ? listenFor(address) : endpointOf(listen),
    redis: nonEmpty(env.SYNOD_REDIS),
    announce: nonEmpty(env.SYNOD_ANNOUNCE),
    operator: nonEmpty(env.SYNOD_OPERATOR),
  };
  const deployment = {
    cluster: nonEmpty(env.SYNOD_CLUSTER) ?? 'demo',
    data: nonEmpty(env.SYNOD_DATA) ?? '.synod',
    nodes: listed === undefined ? [self] : peers.map((peer) => (peer === listed ? self : peer)),
  };
  const config = parseWithVariableNames(deployment, directory, listed === undefined);
  return listed === undefined ? { ...config, join: peers.map((peer) => peer.address) } : config;
};

/** Treats an empty variable as unset, since container files often have empty ones. */
const nonEmpty = (value: string | undefined): string | undefined => value?.trim() || undefined;

const endpointOf = (hostPort: string): string => (/^\w+:\/\//.test(hostPort) ? hostPort : `tcp://${hostPort.trim()}`);

/**
 * Returns the address to bind. A host name binds all interfaces, because it may later resolve to another address, and on some machines
 * resolves to one that peers cannot reach. IP addresses and `localhost`, which means only this machine, are bound as they are.
 */
const listenFor = (address: string): string => {
  const [, host, port] = /^tcp:\/\/(.+):(\d+)$/.exec(address) ?? [];
  return host === undefined || /^(\[.*\]|[\d.]+|(.+\.)?localhost\.?)$/i.test(host) ? address : `tcp://*:${port}`;
};

const peersIn = (text: string): readonly { readonly id: string; readonly address: string }[] =>
  text
    .replace(/,\s*$/, '')
    .split(',')
    .map((each) => {
      const [, id, hostPort] = /^\s*([^\s=]+)=(\S+)\s*$/.exec(each) ?? [];
      if (id !== undefined && hostPort !== undefined) return { id, address: endpointOf(hostPort) };
      throw new ConfigError(`SYNOD_PEERS: found ${describeValue(each)}; expected ID=HOST:PORT for each node, separated by commas`);
    });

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
