import type { Roster } from '../../members/membership-view.js';

/**
 * Returns how many learners must agree on a checksum: a majority, because no other majority can then replace their state.
 *
 * Fewer suffice if the learners that are `down` or `behind` leave no majority, but the group is meant to be available without them:
 * learners that do not vote, members that are being added, and as many voters as the acceptors can lose.
 */
export const verificationQuorum = (
  { learners, acceptors, membership, quorum }: Pick<Roster, 'learners' | 'acceptors' | 'membership' | 'quorum'>,
  down: readonly string[],
  behind: readonly string[],
): number => {
  const isBeingAdded = (node: string): boolean =>
    membership.settled.era !== membership.newest.era && membership.before?.members.some((member) => member.node === node) === false;
  const votersIn = (nodes: readonly string[]): number => nodes.filter((node) => acceptors.includes(node) && !isBeingAdded(node)).length;
  const absent = [...new Set([...down, ...behind])];
  const minority = Math.floor((acceptors.length - 1) / 2);
  // Weighted and flexible quorums can decide without a majority of the voters.
  const decidesWithout = votersIn(down) > minority && quorum.isPhase2(new Set(acceptors.filter((node) => !down.includes(node))));
  const tolerated = absent.length - votersIn(absent) + (decidesWithout ? votersIn(down) : Math.min(votersIn(absent), minority));
  return Math.min(Math.floor(learners.length / 2) + 1, learners.length - tolerated);
};
