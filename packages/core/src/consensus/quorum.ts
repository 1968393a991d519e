/**
 * A quorum system: defines which sets of acceptors are quorums. Every phase-1 quorum must intersect every phase-2 quorum. That is
 * sufficient for Paxos to be safe, provided that no ballot is used twice. (Howard, Malkhi & Spiegelman, Flexible Paxos §3)
 *
 * Two phase-1 quorums need not intersect: with four acceptors, phase 1 may need two and phase 2 three. Two phase-2 quorums need not
 * intersect either.
 */
export interface QuorumSystem {
  readonly members: readonly string[];
  /** True if promises from `nodes` suffice to reveal every value that may have been chosen at a lower ballot. */
  isPhase1(nodes: ReadonlySet<string>): boolean;
  /**
   * True if votes from `nodes` at one ballot suffice to choose a value. Such a set intersects every phase-1 quorum, so it can also confirm
   * that no higher ballot is active. `step` is the step of the votes, 0 by default; a protocol may need more votes at steps before 0.
   */
  isPhase2(nodes: ReadonlySet<string>, step?: number): boolean;
  /**
   * A string that is equal for equal quorum systems. It is part of every message's group number, so nodes with different quorums ignore
   * each other.
   */
  readonly fingerprint: string;
}

/**
 * A quorum rule: builds a deployment's quorum system from its acceptors. Throws `ConfigurationError` (`BAD_QUORUMS`) if that is impossible,
 * or if the quorums would not intersect as required.
 */
export type Quorums = (members: readonly string[]) => QuorumSystem;

/** True if `nodes` intersects every phase-1 quorum, that is, if the remaining acceptors are not a quorum. */
export const meetsEveryPhase1 = ({ members, isPhase1 }: QuorumSystem, nodes: ReadonlySet<string>): boolean =>
  !isPhase1(new Set(members.filter((member) => !nodes.has(member))));
