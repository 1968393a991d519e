import { ContainerModule, type ServiceIdentifier } from 'inversify';
import type { NodeIdentity } from './tokens.js';
import { ALL_ROLES, colocated, type Topology, topologyOf } from './topology.js';

/** Token for the initial members of a group, if they differ from the initial members of the cluster. */
export const INITIAL_MEMBERS = Symbol.for('@synod/core/begins-with') as ServiceIdentifier<readonly string[]>;

/**
 * A group part that sets the group's initial members, for a group that is added after the cluster's membership has changed:
 * `replicated({ … }, beginsWith(['a', 'b', 'd']))`. As with `cluster`, pass the same list on every node, and keep it unchanged. Throws
 * `ConfigurationError`: `EMPTY_TOPOLOGY`, `BAD_NODE_ID`, `DUPLICATE_NODE`.
 */
export const initialMembers = (nodes: readonly string[]): ContainerModule => {
  const names = colocated(nodes).nodes;
  return new ContainerModule(({ bind }) => {
    bind(INITIAL_MEMBERS).toConstantValue(names);
  });
};

/**
 * Returns the node's identity within one group. If other groups have been reconfigured, a node that has its data knows whether this group
 * has been too. If it has not, the node may be one of the group's initial members.
 */
export const identityIn = (group: string, identity: NodeIdentity, nodes: readonly string[] | undefined): NodeIdentity => {
  const { self, changed } = identity;
  const topology = nodes === undefined ? identity.topology : among(nodes, identity.topology);
  const takesPart = identity.joins === true || identity.topology.nodes.includes(self);
  const stands = identity.joins === true && (changed === undefined || changed.includes(group));
  return { ...identity, topology, joins: takesPart && (stands || !topology.nodes.includes(self)) };
};

/** Builds the topology of `nodes`. Initial members of the cluster keep the roles that they had in `first`. */
const among = (nodes: readonly string[], first: Topology): Topology =>
  topologyOf(nodes.map((node) => ({ node, roles: first.nodes.includes(node) ? first.roles(node) : [ALL_ROLES] })));
