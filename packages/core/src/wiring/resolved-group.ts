import type { Container } from 'inversify';
import type { Actor } from '../actor/actor.js';
import type { StateMachine } from '../replication/state-machine.js';
import type { Group } from './group.js';
import type { NodeIdentity } from './injection-tokens.js';
import type { Protocol, RoleDefinition } from './protocol.js';
import type { Topology } from './topology.js';

/** The groups of a node after their parts are resolved, and the roles that the node has in them. */

export interface ResolvedGroup {
  readonly group: Group<unknown>;
  readonly protocol: Protocol;
  /** The group's initial topology. */
  readonly topology: Topology;
  /** True if the group has `initialMembers`. */
  readonly isPlaced?: boolean;
  /** True if this node can never become a member of the group. It then runs only the roles marked `onClients`. */
  readonly isClientOnly?: boolean;
  /** The log whose members the group inherits, unless several logs are eligible. */
  readonly membersOf?: string;
  /** The roles that the program extends. They accept `sendersIfExtended`. */
  readonly extendedRoles?: readonly string[];
}

/**
 * A resolved group with the container that creates its actors. The container uses more memory than the actors, so it is released once they
 * are created.
 */
export interface WiredGroup extends ResolvedGroup {
  readonly container: Container;
  readonly machine: StateMachine | undefined;
  /**
   * The group's actors, by role name, if they were created ahead of the node's synchronous assembly because their dependencies may be
   * async.
   */
  readonly actors?: ReadonlyMap<string, Actor<never>>;
}

/** Returns the groups without their containers, so that these can be garbage-collected. */
export const withoutContainers = (groups: readonly WiredGroup[]): readonly ResolvedGroup[] =>
  groups.map(({ container: _, machine: __, actors: ___, ...resolved }) => resolved);

/** Identifies the settings of a group on which all its nodes and clients must agree. */
export const fingerprintOf = ({ protocol, topology }: ResolvedGroup): string =>
  `${protocol.wireName ?? protocol.name} ${protocol.fingerprint(topology)}`;

/** Returns the name that the program gave the node, which differs from `self` if the transport has assigned another id. */
export const nameOf = ({ self, called = self }: NodeIdentity): string => called;

/** True if the node is a member or may become one. All other nodes are clients. */
export const isMemberOrJoining = ({ self, topology, joins = false }: NodeIdentity): boolean => joins || topology.nodes.includes(self);

export const rolesOn = ({ self, topology, joins = false }: NodeIdentity, group: ResolvedGroup): readonly RoleDefinition[] => {
  const { roles } = group.protocol;
  const isClientOnly = group.isClientOnly || group.protocol.isClientOnly;
  if (!isClientOnly && topology.nodes.includes(self)) return roles.filter(({ name }) => topology.plays(self, name));
  return joins && !isClientOnly ? roles : roles.filter(({ onClients }) => onClients);
};

/**
 * Returns those of this node's roles in a group that can move to a worker thread. The role that takes client requests and roles marked
 * `withCallers` must stay in the main thread.
 */
export const offloadableRoles = (identity: NodeIdentity, group: ResolvedGroup): readonly RoleDefinition[] =>
  rolesOn(identity, group).filter(({ name, withCallers }) => name !== group.protocol.entry && !withCallers);
