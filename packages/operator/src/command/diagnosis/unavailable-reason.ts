import { legacyText, type ObstacleDiagnosis } from '@synod/core/text';
import type { ClusterView, GroupView } from '../cluster/cluster-view.js';

/** The reason why a group cannot decide anything, as one node reports it: a message and a machine-readable code. */
export interface UnavailableReason {
  readonly text: string;
  readonly code: ObstacleDiagnosis['code'];
}

/** Returns the reason why a group has no leader. Returns undefined if it has one, or if no node reports a reason. */
export const unavailableReason = ({ leader, told: reports }: GroupView): UnavailableReason | undefined => {
  if (leader !== undefined) return undefined;
  const reasons = [...reports.values()].flatMap(({ obstacle: text, obstacleDiagnosis }) =>
    text === undefined ? [] : [{ text, code: obstacleDiagnosis?.code ?? legacyText.obstacle(text) }],
  );
  // A node without data assumes that the cluster is new and reports `AWAITING_BOOTSTRAP`, which may be wrong. So prefer any other node's
  // explanation of why the group has no leader.
  return reasons.find(({ code }) => code === 'VOTERS_LOST_DATA') ?? reasons.find(({ code }) => code !== 'AWAITING_BOOTSTRAP') ?? reasons[0];
};

/**
 * True if the cluster is new: no group has chosen anything, and all are waiting for their first start (bootstrap). There is then no data to
 * lose, and a majority of nodes is not enough to start.
 */
export const awaitsBootstrap = ({ groups }: ClusterView): boolean =>
  groups.length > 0 && groups.every((group) => (group.chosen ?? 0) === 0 && unavailableReason(group)?.code === 'AWAITING_BOOTSTRAP');
