import type { Topology } from '../../wiring/topology.js';
import type { InitialMembers } from '../membership/phase-members.js';
import type { QuorumSystem, Quorums } from '../quorum.js';
import { quorumsOf } from '../quorums/part.js';

/** The initial assignment of roles to nodes in a register group. Identical on every node. */
export interface Placement extends InitialMembers {
  readonly acceptors: readonly string[];
  /** The proposers, sorted by name. All must be listed, since a key is erased only once every proposer has forgotten it. */
  readonly proposers: readonly string[];
}

/** Derives a register group's placement from the topology. Throws `ConfigurationError` (`BAD_QUORUMS`). */
export const placementOf = (topology: Pick<Topology, 'playing' | 'nodes' | 'roles'>, rule?: Quorums, joins = false): Placement => {
  const acceptors = topology.playing('acceptor');
  const proposers = [...topology.playing('proposer')].sort((a, b) => (a < b ? -1 : 1));
  const quorums = (members: readonly string[]): QuorumSystem => quorumsOf(members, rule);
  return { acceptors, proposers, quorum: quorums(acceptors), began: topology, joins, follows: false, quorumsOf: quorums };
};
