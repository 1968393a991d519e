import type { Ballot } from '@synod/core/consensus';
import { eraOf } from '@synod/core/internal';
import type { MembershipView } from '@synod/core/multi-paxos';
import { type FastQuorumSystem, isFastSystem } from '../quorums.js';

/** The acceptors that vote at a ballot, and their quorum system. */
export interface BallotVoters {
  readonly acceptors: readonly string[];
  readonly quorum: FastQuorumSystem;
}

/**
 * Returns the acceptors and quorums by which votes at this ballot must be counted: those of the membership configuration that the ballot
 * belongs to. Undefined if that configuration is unknown to this node, is obsolete, or has no fast quorums. (`RULES.md` of core, §4.5)
 */
export const votersAt = (membershipView: Pick<MembershipView, 'voting'>, ballot: Ballot): BallotVoters | undefined =>
  votersIn(membershipView, eraOf(ballot));

/** Like `votersAt`, for any ballot of an era. */
export const votersIn = (membershipView: Pick<MembershipView, 'voting'>, era: number): BallotVoters | undefined => {
  const voters = membershipView.voting(era);
  return voters !== undefined && isFastSystem(voters.quorum) ? (voters as BallotVoters) : undefined;
};
