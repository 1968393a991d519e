import type { ClusterView, GroupView } from '../cluster/cluster-view.js';

/** The phrase in an acceptor's obstacle that means that it does not recognize the data generation of other nodes. */
const LOST_DATA_PHRASE = 'because of lost data';

/**
 * Matches the part of an obstacle about refused frames. It can contain `LOST_DATA_PHRASE` too, but there it only means that a node has just started
 * with an empty disk.
 */
const REFUSED_FRAMES = /; this node refuses frames: .*/;

/** True if the obstacle means that the group is waiting for data that voting nodes have lost. */
export const waitsForLostData = (obstacle: string): boolean => obstacle.replace(REFUSED_FRAMES, '').includes(LOST_DATA_PHRASE);

/** The phrase in the obstacle of a node whose cluster has not bootstrapped yet. */
const BOOTSTRAP_PHRASE = 'the first start';

/** Returns the reason why a group has no leader. Returns undefined if it has one, or if no node reports a reason. */
export const unavailableReason = ({ leader, told }: GroupView): string | undefined => {
  if (leader !== undefined) return undefined;
  const reasons = [...told.values()].flatMap(({ obstacle }) => obstacle ?? []);
  // A node without data assumes that the cluster is new, so prefer the reasons of nodes that have data.
  return reasons.find(waitsForLostData) ?? reasons.find((reason) => !reason.includes(BOOTSTRAP_PHRASE)) ?? reasons[0];
};

/** True if all groups are waiting for bootstrap. In that case there is no data to lose, and a majority of nodes is not enough. */
export const awaitsBootstrap = ({ groups }: ClusterView): boolean =>
  groups.length > 0 && groups.every((group) => (group.chosen ?? 0) === 0 && unavailableReason(group)?.includes(BOOTSTRAP_PHRASE) === true);
