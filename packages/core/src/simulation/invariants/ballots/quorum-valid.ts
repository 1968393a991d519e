import type { QuorumSystem } from '../../../consensus/quorum.js';
import { findDisjointQuorums } from '../../../consensus/quorums/intersection.js';
import { describeGap } from '../../../consensus/quorums/validation-helpers.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import { type ChangingMembers, following, MembershipTracker } from './membership-tracker.js';

/**
 * QuorumValid (Howard, Malkhi and Spiegelman, Flexible Paxos, §3): every phase-1 quorum intersects every phase-2 quorum. All other
 * invariants depend on this, so it is checked before anything runs. The check is skipped for very large numbers of acceptors.
 */
export const quorumValid = (quorum: QuorumSystem, changes?: ChangingMembers): Invariant => ({
  name: 'QuorumValid',
  watch: (report) => {
    const check = (one: QuorumSystem): void => {
      const gap = findDisjointQuorums(one);
      if (gap !== undefined) report(describeGap(gap));
    };
    if (changes !== undefined) return following(new MembershipTracker(changes, check), { traces: [] });
    check(quorum);
    return {};
  },
});
