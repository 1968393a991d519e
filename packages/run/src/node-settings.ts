import { join } from 'node:path';
import type { Topology } from '@synod/core';
import type { TcpTls } from '@synod/transport-tcp';
import { ConfigError } from './settings/config-error.js';
import { type Contacts, contactsIn } from './settings/contacts.js';
import { dataParentIn } from './settings/data-directory.js';
import { describeValue } from './settings/describe-value.js';
import { type ListenAddress, splitHostPort } from './settings/host-port.js';
import { type Placement, placementIn } from './settings/placement.js';
import { topologyIn } from './settings/roles.js';
import { type Environment, NODE_VARIABLES, nonEmpty, refuseMisspelledVariables } from './settings/variables.js';

/** A node's settings from the environment, for building a transport or a storage. */
export interface NodeSettings {
  /** The node's id. */
  readonly self: string;
  /** The name of the cluster. */
  readonly cluster: string;
  /** The `peers` option of the TCP and ZeroMQ transports: the initial nodes' addresses or, on a node that joins them, its own. */
  readonly peers: Readonly<Record<string, string>>;
  /** The address to listen on for peers, such as `tcp://*:7101`. */
  readonly listen: string;
  /** The absolute path of the node's data directory. */
  readonly directory: string;
  /** The `tls` option of the TCP transport, if the `SYNOD_TLS` variables are set. */
  readonly tls?: (() => TcpTls) | undefined;
}

/** Everything that the variables say about where a node runs. */
export interface Deployment {
  readonly settings: NodeSettings;
  readonly placement: Placement;
  readonly topology: Topology;
  readonly contacts: Contacts;
  readonly operator: ListenAddress;
  /** True if the operator port may move to a free port, because several nodes may run on a developer's machine. */
  readonly isOperatorMovable: boolean;
  /** True for the single node that runs without variables. */
  readonly isLocal: boolean;
}

const EXAMPLES = {
  SYNOD_CLUSTER: 'shop',
  SYNOD_NODE: 'a',
  SYNOD_PEERS: 'a=shop-a:7101,b=shop-b:7101,c=shop-c:7101',
  SYNOD_DATA: '/var/lib/synod',
  SYNOD_ADDRESS: 'shop-d:7101',
  SYNOD_LISTEN: '0.0.0.0:7101',
  SYNOD_OPERATOR: '127.0.0.1:7300',
};
type Variable = keyof typeof EXAMPLES;

const REQUIRED_IN_PRODUCTION: readonly Variable[] = ['SYNOD_CLUSTER', 'SYNOD_NODE', 'SYNOD_PEERS', 'SYNOD_DATA'];
/** Variables that only a node of a configured cluster has. Without the others, it would found a cluster of its own. */
const CLUSTER_VARIABLES: readonly Variable[] = ['SYNOD_NODE', 'SYNOD_PEERS', 'SYNOD_ADDRESS', 'SYNOD_LISTEN'];
const SINGLE_NODE = { SYNOD_NODE: 'a', SYNOD_PEERS: 'a=127.0.0.1:0' };
const DEFAULT_OPERATOR_PORT = 7300;

const wrongVariable = (name: Variable, found: string, expected: string): ConfigError =>
  new ConfigError(`${name}: found ${describeValue(found)}; expected ${expected}, such as ${name}=${EXAMPLES[name]}`);

export const requireVariables = (env: Environment, names: readonly Variable[], reason: string): void => {
  const missing = names.filter((name) => nonEmpty(env[name]) === undefined);
  if (missing.length > 0)
    throw new ConfigError(...missing.map((name) => `${name}: not set, but required ${reason}. Example: ${name}=${EXAMPLES[name]}`));
};

export const checkName = (name: Variable, text: string): string => {
  if (/^[\w-]{1,64}$/.test(text)) return text;
  throw wrongVariable(name, text, 'names of 1 to 64 letters, digits, "-" and "_"');
};

const checkHostPort = (name: Variable, text: string): ListenAddress => {
  const address = splitHostPort(text);
  if (/^(\[[\w:.%]+\]|[\w.-]+|\*):\d{1,5}$/.test(text) && address.port <= 65_535) return address;
  throw wrongVariable(name, text, 'HOST:PORT');
};

/** Returns the reason why the process counts as production, if it does. */
export const productionReasonIn = (env: Environment): string | undefined => {
  if (nonEmpty(env.KUBERNETES_SERVICE_HOST) !== undefined) return 'in a Kubernetes pod';
  return env.NODE_ENV === 'production' ? 'with NODE_ENV=production' : undefined;
};

/** Reads the variables of `runNode` that place the node. Throws `ConfigError`. */
export const deploymentIn = (given: Environment): Deployment => {
  refuseMisspelledVariables(given, NODE_VARIABLES);
  const isPod = nonEmpty(given.KUBERNETES_SERVICE_HOST) !== undefined;
  const production = productionReasonIn(given);
  if (production !== undefined) requireVariables(given, REQUIRED_IN_PRODUCTION, production);
  const clusterVariable = CLUSTER_VARIABLES.find((name) => given[name] !== undefined);
  if (nonEmpty(given.SYNOD_NODE) !== undefined && given.SYNOD_ADDRESS !== undefined && given.SYNOD_PEERS === undefined)
    throw new ConfigError(
      'SYNOD_PEERS: not set, but a joining node needs the list of nodes that founded its cluster. See docs/membership.md#add-a-node',
    );
  if (clusterVariable !== undefined)
    requireVariables(given, ['SYNOD_NODE', 'SYNOD_PEERS'], `because the environment has ${clusterVariable}`);
  const env: Environment = clusterVariable === undefined ? { ...given, ...SINGLE_NODE } : given;

  const self = checkName('SYNOD_NODE', env.SYNOD_NODE!.trim());
  const placement = placementIn(env, self, true);
  const ids = placement.peers.map(({ id }) => checkName('SYNOD_PEERS', id));
  if (new Set(ids).size < ids.length) throw wrongVariable('SYNOD_PEERS', ids.join(), 'each node only once');
  const peers = placement.isJoining ? [{ id: self, address: placement.address }] : placement.peers;
  const operator = nonEmpty(env.SYNOD_OPERATOR);
  const directory = join(dataParentIn(given, self), self);
  return {
    placement,
    topology: topologyIn(env, ids),
    contacts: contactsIn(env, placement.address === self, placement.peers),
    settings: {
      self,
      cluster: checkName('SYNOD_CLUSTER', nonEmpty(env.SYNOD_CLUSTER) ?? 'synod'),
      peers: Object.fromEntries(peers.map(({ id, address }) => [id, address])),
      listen: placement.listen,
      directory,
    },
    // The probes of Kubernetes come from outside the pod.
    operator: checkHostPort('SYNOD_OPERATOR', operator ?? `${isPod ? '0.0.0.0' : '127.0.0.1'}:${DEFAULT_OPERATOR_PORT}`),
    isOperatorMovable: operator === undefined && production === undefined,
    isLocal: clusterVariable === undefined,
  };
};

/** Throws `ConfigError` unless all addresses suit the TCP transport. Other transports have formats of their own. */
export const checkTcpAddresses = ({ peers, isJoining, address, listen }: Placement): void => {
  const check = (name: Variable, endpoint: string) => checkHostPort(name, endpoint.replace(/^tcp:\/\//, ''));
  for (const peer of peers) check('SYNOD_PEERS', peer.address);
  if (isJoining) check('SYNOD_ADDRESS', address);
  check('SYNOD_LISTEN', listen);
};
