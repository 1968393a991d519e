import type { Topology } from '../../wiring/topology.js';
import type { InitialMembers } from '../membership/inherited-membership.js';
import type { QuorumSystem, Quorums } from '../quorum.js';
import { quorumsOf } from '../quorums/quorum-module.js';

/** The initial assignment of roles to nodes in a register group. Identical on every node. */
export interface Placement extends InitialMembers {
  readonly acceptors: readonly string[];
  /**
   * All nodes that run a proposer, sorted by name. The list must be complete: a deleted key is erased only after each has dropped its
   * cached state.
   */
  readonly proposers: readonly string[];
}

/** Derives a register group's placement from the topology. Throws `ConfigurationError` (`BAD_QUORUMS`). */
export const placementOf = (topology: Pick<Topology, 'playing' | 'nodes' | 'roles'>, rule?: Quorums, joins = false): Placement => {
  const acceptors = topology.playing('acceptor');
  const proposers = [...topology.playing('proposer')].sort((a, b) => (a < b ? -1 : 1));
  const quorums = (members: readonly string[]): QuorumSystem => quorumsOf(members, rule);
  return { acceptors, proposers, quorum: quorums(acceptors), began: topology, joins, follows: false, quorumsOf: quorums };
};
