import { legacyText, type ObstacleDiagnosis } from '@synod/core/text';
import type { ClusterView, GroupView } from '../cluster/cluster-view.js';

/** A group's obstacle, as one node reports it. */
export interface UnavailableReason {
  readonly text: string;
  readonly code: ObstacleDiagnosis['code'];
}

/** Returns the reason why a group has no leader. Returns undefined if it has one, or if no node reports a reason. */
export const unavailableReason = ({ leader, told }: GroupView): UnavailableReason | undefined => {
  if (leader !== undefined) return undefined;
  const reasons = [...told.values()].flatMap(({ obstacle: text, obstacleDiagnosis }) =>
    text === undefined ? [] : [{ text, code: obstacleDiagnosis?.code ?? legacyText.obstacle(text) }],
  );
  // A node without data assumes that the cluster is new, so prefer the reasons of nodes that have data.
  return reasons.find(({ code }) => code === 'VOTERS_LOST_DATA') ?? reasons.find(({ code }) => code !== 'AWAITING_BOOTSTRAP') ?? reasons[0];
};

/** True if all groups are waiting for bootstrap. In that case there is no data to lose, and a majority of nodes is not enough. */
export const awaitsBootstrap = ({ groups }: ClusterView): boolean =>
  groups.length > 0 && groups.every((group) => (group.chosen ?? 0) === 0 && unavailableReason(group)?.code === 'AWAITING_BOOTSTRAP');
