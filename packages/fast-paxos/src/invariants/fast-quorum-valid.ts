import { type ChangingMembers, following, type Invariant, MembershipTracker } from '@synod/core/simulation';
import { describeTriple, findUnsafeTriple } from '../quorum-intersection.js';
import type { FastQuorumSystem } from '../quorums.js';

/**
 * FastQuorumValid (Lamport, Fast Paxos, §2.2, "Quorum Requirement"): any phase-1 quorum and any two fast quorums share an acceptor. Quorum
 * systems with very many acceptors are not checked. Pass `changes` if the log can reconfigure the acceptors.
 */
export const fastQuorumValid = (quorum: FastQuorumSystem, changes?: ChangingMembers): Invariant => ({
  name: 'FastQuorumValid',
  watch: (report) => {
    const check = (one: FastQuorumSystem): void => {
      const triple = findUnsafeTriple(one);
      if (triple !== undefined) report(describeTriple(triple));
    };
    if (changes !== undefined) return following(new MembershipTracker(changes, (one) => check(one as FastQuorumSystem)), { traces: [] });
    check(quorum);
    return {};
  },
});
