import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { withKind } from './inherited-parts.js';
import type { NodeIdentity } from './injection-tokens.js';
import { ALL_ROLES, colocated, type Topology, topologyOf } from './topology.js';

/** Token for the initial members of a group, if they differ from the initial members of the cluster. */
export const INITIAL_MEMBERS = Symbol.for('@synod/core/begins-with') as ServiceIdentifier<readonly string[]>;

/**
 * Sets the initial members of a group that runs on only some nodes, or that is added after the cluster's membership has changed:
 * `replicated({ … }, initialMembers(['a', 'b', 'd']))`. Other nodes can call the group; see `localReplica` for whether they keep a replica.
 * As with `cluster`, pass the same list on every node, and keep it unchanged.
 * Throws `ConfigurationError`: `EMPTY_TOPOLOGY`, `BAD_NODE_ID`, `DUPLICATE_NODE`.
 */
export const initialMembers = (nodes: readonly string[]): ContainerModule => {
  const names = colocated(nodes).nodes;
  return withKind({ name: 'initialMembers' }, new ContainerModule(({ bind }) => void bind(INITIAL_MEMBERS).toConstantValue(names)));
};

/**
 * Adapts the node's `identity` to one group: sets the group's initial members (`nodes`, if given), and whether this node must join the
 * group. A node that joins the cluster still counts as an initial member of a group that lists it, if its data shows that the group was
 * never reconfigured. At its first start it has no such data, and founds no group. (`DESIGN.md`, "Identity")
 */
export const identityIn = (group: string, identity: NodeIdentity, nodes: readonly string[] | undefined): NodeIdentity => {
  const { self, changed, joins: mustJoinCluster = false } = identity;
  const topology = nodes === undefined ? identity.topology : topologyFor(nodes, identity.topology);
  const isParticipant = mustJoinCluster || identity.topology.nodes.includes(self);
  const mayHaveChanged = changed === undefined || changed.includes(group);
  const mustJoinGroup = isParticipant && ((mustJoinCluster && mayHaveChanged) || !topology.nodes.includes(self));
  const placed = nodes !== undefined && { clusterTopology: identity.topology };
  return { ...identity, topology, ...placed, joins: mustJoinGroup };
};

/**
 * Builds a group's initial topology from `nodes`. Nodes listed in `first`, the cluster's initial topology, keep their roles; the others get
 * every role.
 */
const topologyFor = (nodes: readonly string[], first: Topology): Topology =>
  topologyOf(nodes.map((node) => ({ node, roles: first.nodes.includes(node) ? first.roles(node) : [ALL_ROLES] })));
