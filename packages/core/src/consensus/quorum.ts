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
   * that no higher ballot is active.
   *
   * `step` is the voting round within the ballot, by default 0, the ordinary phase 2. Negative steps are fast rounds, which may need more
   * votes.
   */
  isPhase2(nodes: ReadonlySet<string>, step?: number): boolean;
  /**
   * A string that is equal for equal quorum systems. It goes into the number that identifies the group in every message, so nodes with
   * different quorums ignore each other.
   */
  readonly fingerprint: string;
}

/**
 * A quorum rule: builds a deployment's quorum system from its acceptors. Throws `ConfigurationError` (`BAD_QUORUMS`) if that is impossible,
 * or if the quorums would not intersect as required.
 */
export type Quorums = (members: readonly string[]) => QuorumSystem;

/** Returns true if every phase-1 quorum contains at least one of `nodes`, so that no ballot can complete phase 1 without one of them. */
export const meetsEveryPhase1 = ({ members, isPhase1 }: QuorumSystem, nodes: ReadonlySet<string>): boolean =>
  !isPhase1(new Set(members.filter((member) => !nodes.has(member))));
