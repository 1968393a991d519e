import type { ClosedGroupStatus } from '@synod/core/internal';
import type { ObstacleDiagnosis } from '@synod/core/text';
import { type ClusterView, type GroupView, isBlocked } from '../view/cluster-view.js';
import { hasGroupData } from './emptied-nodes.js';

/** The reason why a group has no quorum, as one node reports it: a message and a machine-readable code. */
export interface LostQuorum {
  readonly text: string;
  readonly code: ObstacleDiagnosis['code'];
}

/** Ranks a node's reason for a missing quorum. The lowest is the most informative. */
const rankOf = (report: ClosedGroupStatus): number => {
  const code = report.obstacleDiagnosis?.code;
  if (code === 'VOTERS_LOST_DATA') return 0;
  // A node without data assumes that the cluster is new, which may be wrong.
  if (code === 'AWAITING_BOOTSTRAP') return 3;
  if (report.obstacle !== undefined) return 1;
  // A witness knows only that no leader responds. Its data, if it has any, shows that the cluster is not new.
  return hasGroupData(report) ? 2 : 4;
};

/** Returns the most informative of the nodes' reasons why a group has no quorum, or undefined if it has one. */
export const lostQuorumOf = (group: GroupView): LostQuorum | undefined => {
  if (!isBlocked(group)) return undefined;
  const [best] = [...group.reports.values()].filter(({ verdict }) => verdict.cause === 'NO_QUORUM').sort((a, b) => rankOf(a) - rankOf(b));
  return best && { text: best.verdict.reason ?? '', code: best.obstacleDiagnosis?.code ?? 'UNAVAILABLE' };
};

/** Returns the nodes that the group's `election` part lists, if it has no leader only because they are all down. */
export const downListedLeadersOf = (group: GroupView, { nodes }: ClusterView): readonly string[] | undefined => {
  if (!isBlocked(group) || lostQuorumOf(group)?.code === 'VOTERS_LOST_DATA') return undefined;
  const [listed] = [...group.reports.values()].flatMap(({ obstacleDiagnosis: each }) =>
    each?.code === 'LISTED_LEADERS_DOWN' ? [each.nodes] : [],
  );
  // A listed node that runs is cut off, and must not be emptied.
  return nodes.some((node) => listed?.includes(node.name) && node.status !== undefined) ? undefined : listed;
};

/**
 * True if the cluster is new: no group has chosen anything, and all are waiting for their first start (bootstrap). There is then no data to
 * lose, and a majority of nodes is not enough to start.
 */
export const awaitsBootstrap = ({ groups }: ClusterView): boolean =>
  groups.length > 0 && groups.every((group) => (group.chosen ?? 0) === 0 && lostQuorumOf(group)?.code === 'AWAITING_BOOTSTRAP');
