import type { Roster } from '../../members/membership-view.js';

/**
 * Returns how many learners must agree on a checksum: a majority, because no other majority can then replace their state.
 *
 * Fewer suffice if the `absent` learners leave no majority, but the group is meant to be available without them: learners that do not vote,
 * members that are being added, and as many voters as the acceptors can lose.
 */
export const verificationQuorum = (
  { learners, acceptors, membership }: Pick<Roster, 'learners' | 'acceptors' | 'membership'>,
  absent: readonly string[],
): number => {
  const isBeingAdded = (node: string): boolean =>
    membership.settled.era !== membership.newest.era && membership.before?.members.some((member) => member.node === node) === false;
  const absentVoters = absent.filter((node) => acceptors.includes(node) && !isBeingAdded(node)).length;
  const tolerated = absent.length - absentVoters + Math.min(absentVoters, Math.floor((acceptors.length - 1) / 2));
  return Math.min(Math.floor(learners.length / 2) + 1, learners.length - tolerated);
};
