import { ConfigurationError, type Quorums, type Topology } from '@synod/core';
import { needRoles } from '@synod/core/internal';
import { type FastQuorumSystem, fastQuorumsOf, withProtocolName } from '../quorums.js';

export const NAME = 'fast-synod/1';

/** The nodes that have each role in this group. Identical on every node. */
export interface Placement {
  /**
   * The nodes with the coordinator role. The first one opens a ballot for the fast path without being asked; the others start a ballot only
   * on request.
   */
  readonly coordinators: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  readonly proposers: readonly string[];
  readonly quorum: FastQuorumSystem;
}

/** Derives the nodes of each role, and the quorum system, from a topology. Throws `ConfigurationError` (`BAD_QUORUMS`). */
export const placementOf = (topology: Pick<Topology, 'playing'>, quorums?: Quorums): Placement => {
  const acceptors = topology.playing('acceptor');
  return {
    coordinators: topology.playing('coordinator'),
    acceptors,
    learners: topology.playing('learner'),
    proposers: topology.playing('proposer'),
    quorum: withProtocolName(NAME, fastQuorumsOf(acceptors, quorums)),
  };
};

/**
 * Checks that there is a coordinator and an acceptor, and that every proposer is also a learner. Throws `ConfigurationError`
 * (`MISSING_ROLE`).
 */
export const checkRoles = (topology: Pick<Topology, 'playing' | 'plays'>): void => {
  needRoles(topology, ['coordinator', 'acceptor'], 'Fast Paxos');
  for (const node of topology.playing('proposer'))
    if (!topology.plays(node, 'learner'))
      throw new ConfigurationError(
        'MISSING_ROLE',
        `node ${node} has the role proposer but not learner. Add learner: a proposer needs to learn the decision`,
      );
};
