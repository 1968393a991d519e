import type { MembershipView } from './membership-view.js';

type Learners = { readonly learners: { readonly length: number } };

/** Returns the number of learners that form a majority. Every decision about the health of a replica counts with this function. */
export const majorityOf = ({ learners }: Learners): number => Math.floor(learners.length / 2) + 1;

export const isMajority = (count: number, membershipView: Learners): boolean => count >= majorityOf(membershipView);

/** The learners' digests of one position. */
export interface Vote {
  /** The learners whose digest is known. */
  readonly voters: readonly string[];
  /** The voters grouped by digest, largest group first. */
  readonly groups: readonly (readonly string[])[];
  /** The voters whose state is a copy of another's. */
  readonly copies: readonly string[];
  /** The group that is a majority without its copies, or that has all learners. */
  readonly majority: readonly string[] | undefined;
  /** True if there is a majority, or if all learners have voted, so that no later report can create one. */
  readonly isDecided: boolean;
}

/** Counts the learners' digests. `digestOf` returns undefined for a learner that has reported none. */
export const vote = (
  membershipView: Pick<MembershipView, 'learners'>,
  digestOf: (node: string) => unknown,
  isCopy: (node: string) => boolean = () => false,
): Vote => {
  const voters = membershipView.learners.filter((node) => digestOf(node) !== undefined);
  const groups = Array.from(new Set(voters.map(digestOf)), (digest) => voters.filter((node) => digestOf(node) === digest));
  groups.sort((a, b) => b.length - a.length);
  const copies = voters.filter(isCopy);
  const isAll = (nodes: readonly string[]): boolean => nodes.length === membershipView.learners.length;
  // Spec rule "overrule: a majority without copies agrees"
  const majority = groups.find(
    (nodes) => isAll(nodes) || isMajority(nodes.filter((node) => !copies.includes(node)).length, membershipView),
  );
  return { voters, groups, copies, majority, isDecided: majority !== undefined || isAll(voters) };
};

/**
 * Returns how many learners must agree before callers get a reply: a majority, because no other majority can then contradict them.
 *
 * Fewer suffice if the learners that are `down` leave no majority, but the group is meant to be available without them:
 * learners that do not vote, members that are being added, and as many voters as the acceptors can lose.
 */
export const availableMajority = (
  { learners, acceptors, membership, quorum }: Pick<MembershipView, 'learners' | 'acceptors' | 'membership' | 'quorum'>,
  down: readonly string[],
): number => {
  const isBeingAdded = (node: string): boolean =>
    membership.settled.era !== membership.newest.era && membership.before?.members.some((member) => member.node === node) === false;
  const votersIn = (nodes: readonly string[]): number => nodes.filter((node) => acceptors.includes(node) && !isBeingAdded(node)).length;
  const minority = Math.floor((acceptors.length - 1) / 2);
  // Weighted and flexible quorums can decide without a majority of the voters.
  const decidesWithout = votersIn(down) > minority && quorum.isPhase2(new Set(acceptors.filter((node) => !down.includes(node))));
  const tolerated = down.length - votersIn(down) + (decidesWithout ? votersIn(down) : Math.min(votersIn(down), minority));
  return Math.min(majorityOf({ learners }), learners.length - tolerated);
};
