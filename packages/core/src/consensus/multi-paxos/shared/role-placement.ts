import type { Topology } from '../../../wiring/topology.js';
import type { QuorumSystem, Quorums } from '../../quorum.js';
import { quorumsOf } from '../../quorums/quorum-module.js';

/** The assignment of roles to nodes in a group. Identical on every node. */
export interface Placement {
  readonly proposers: readonly string[];
  readonly leaders: readonly string[];
  readonly acceptors: readonly string[];
  readonly learners: readonly string[];
  readonly quorum: QuorumSystem;
  /** Learners on nodes without an acceptor. The leader sends them the decided entries. */
  readonly remoteLearners: readonly string[];
  /** True if some node that may lead has no learner to reply to proposers, so that each request must name the learner that will. */
  readonly namesLearner: boolean;
  /** The learners whose snapshots allow acceptors to truncate the log, and how many of these snapshots are needed. */
  readonly snapshots: { readonly learners: readonly string[]; readonly needed: number };
}

/** Derives a group's placement from the topology. Throws `ConfigurationError` (`BAD_QUORUMS`). */
export const placementOf = (topology: Pick<Topology, 'playing'>, quorums?: Quorums): Placement =>
  placed(topology, (acceptors) => quorumsOf(acceptors, quorums));

/** Derives a group's assignment of roles to nodes from the topology, like `placementOf`, but without validating the quorums. */
export const placed = (topology: Pick<Topology, 'playing'>, quorums: Quorums): Placement => {
  const proposers = topology.playing('proposer');
  const leaders = topology.playing('leader');
  const acceptors = topology.playing('acceptor');
  const learners = topology.playing('learner');
  return {
    proposers,
    leaders,
    acceptors,
    learners,
    quorum: quorums(acceptors),
    remoteLearners: learners.filter((node) => !acceptors.includes(node)),
    namesLearner: leaders.some((node) => !learners.includes(node)),
    snapshots: snapshotsOf(acceptors, learners),
  };
};

/**
 * Returns the learners whose snapshots count for truncation. If a majority of the voting nodes run a learner, a majority's snapshots
 * suffice; otherwise those of all learners are needed.
 */
export const snapshotsOf = (acceptors: readonly string[], learners: readonly string[]): Placement['snapshots'] => {
  const needed = Math.floor(acceptors.length / 2) + 1;
  const voting = learners.filter((node) => acceptors.includes(node));
  return voting.length >= needed ? { learners: voting, needed } : { learners, needed: learners.length };
};
