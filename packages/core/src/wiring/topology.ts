import { ConfigurationError } from '../errors.js';
import { isPlainName, PLAIN_NAME } from './name-validation.js';

/** The assignment of roles to nodes. A node that is not listed may connect as a client. */
export interface Topology {
  /** All listed nodes, in the order given. */
  readonly nodes: readonly string[];
  /** Returns the roles assigned to `node`, exactly as they were given. `*` means every role. */
  roles(node: string): readonly string[];
  /** Returns the nodes that have `role`. */
  playing(role: string): readonly string[];
  plays(node: string, role: string): boolean;
}

/** Wildcard for every role of a protocol. */
export const ALL_ROLES = '*';

const validateNodes = (nodes: readonly string[]): void => {
  if (nodes.length === 0) throw new ConfigurationError('EMPTY_TOPOLOGY', 'the topology lists no node; name at least one');
  for (const node of nodes)
    if (!isPlainName(node)) throw new ConfigurationError('BAD_NODE_ID', `invalid node id ${JSON.stringify(node)}. Use ${PLAIN_NAME}`);
  const duplicate = nodes.find((node, i) => nodes.indexOf(node) !== i);
  if (duplicate !== undefined)
    throw new ConfigurationError('DUPLICATE_NODE', `node id ${JSON.stringify(duplicate)} is listed twice in the topology`);
};

const createTopology = (roles: ReadonlyMap<string, readonly string[]>): Topology => {
  const nodes = [...roles.keys()];
  const plays = (node: string, role: string): boolean => {
    const listed = roles.get(node);
    return listed !== undefined && (listed.includes(ALL_ROLES) || listed.includes(role));
  };
  return { nodes, plays, roles: (node) => roles.get(node) ?? [], playing: (role) => nodes.filter((node) => plays(node, role)) };
};

/** The empty topology of a node that has not yet learned its cluster's initial topology. */
export const UNKNOWN_TOPOLOGY: Topology = createTopology(new Map());

/** Builds a topology from a list that was received or persisted, preserving its order. Throws `ConfigurationError`. */
export const topologyOf = (nodes: readonly { readonly node: string; readonly roles: readonly string[] }[]): Topology => {
  validateNodes(nodes.map(({ node }) => node));
  return createTopology(new Map(nodes.map(({ node, roles }) => [node, roles])));
};

/** Returns true if both topologies assign the same roles to the same nodes. */
export const isSameTopology = (a: Topology, b: Topology): boolean => {
  const roles = (topology: Topology): string =>
    JSON.stringify([...topology.nodes].sort().map((node) => [node, [...topology.roles(node)].sort()]));
  return roles(a) === roles(b);
};

/** Creates a topology in which every node has every role. */
export const colocated = (nodes: readonly string[]): Topology => {
  if (!Array.isArray(nodes))
    throw new ConfigurationError('BAD_TOPOLOGY', `colocated was given ${JSON.stringify(nodes)}. Pass an array: colocated(['a', 'b', 'c'])`);
  validateNodes(nodes);
  return createTopology(new Map(nodes.map((node) => [node, [ALL_ROLES]])));
};

/** Creates a topology from a map of node ids to role names. */
export const topology = (roles: Readonly<Record<string, readonly string[]>>): Topology => {
  validateNodes(Object.keys(roles));
  for (const [node, names] of Object.entries(roles))
    if (names.length === 0)
      throw new ConfigurationError('NO_ROLES', `node ${JSON.stringify(node)} has no role. List at least one, or remove the node`);
  return createTopology(new Map(Object.entries(roles)));
};
