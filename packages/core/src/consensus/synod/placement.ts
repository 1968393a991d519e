import { ConfigurationError } from '../../errors.js';
import type { Topology } from '../../wiring/topology.js';
import type { InitialMembers } from '../membership/inherited-membership.js';
import { needRoles } from '../protocol-part-builder.js';
import type { Quorums } from '../quorum.js';
import { quorumsOf } from '../quorums/quorum-module.js';
import type { LearnerMode } from './options.js';

/** The nodes that have each role in this group. Identical on every node. */
export interface Placement extends InitialMembers {
  readonly proposers: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  /**
   * The learners that receive the acceptors' votes directly: all of them, or only the distinguished ones, depending on the `learning`
   * option.
   */
  readonly voteReceivers: readonly string[];
  /** True if votes go to all learners, including any added by a reconfiguration. */
  readonly notifiesAllLearners: boolean;
}

/** Derives a group's placement from the topology. Throws `ConfigurationError` (`BAD_QUORUMS`). */
export const placementOf = (
  topology: Pick<Topology, 'playing' | 'nodes' | 'roles'>,
  learning: LearnerMode,
  rule?: Quorums,
  joins = false,
): Placement => {
  const acceptors = topology.playing('acceptor');
  const learners = topology.playing('learner');
  return {
    proposers: topology.playing('proposer'),
    acceptors,
    learners,
    voteReceivers: learning === 'all' ? learners : learning.distinguished,
    notifiesAllLearners: learning === 'all',
    quorum: quorumsOf(acceptors, rule),
    began: topology,
    joins,
    follows: false,
    quorumsOf: (members) => quorumsOf(members, rule),
  };
};

/**
 * Checks that every role has a node, and that each distinguished learner is a learner. Throws `ConfigurationError` (`MISSING_ROLE`,
 * `BAD_OPTION`).
 */
export const checkRoles = (topology: Pick<Topology, 'playing'>, learning: LearnerMode): void => {
  needRoles(topology, ['proposer', 'acceptor', 'learner'], 'the Synod');
  if (learning === 'all') return;
  const learners = topology.playing('learner');
  for (const node of learning.distinguished)
    if (!learners.includes(node))
      throw new ConfigurationError(
        'BAD_OPTION',
        `synod: learning.distinguished names ${JSON.stringify(node)}, which is not a learner; the learners are ${learners.join(', ')}`,
      );
};
