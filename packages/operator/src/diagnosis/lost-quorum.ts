import type { ObstacleDiagnosis } from '@synod/core/text';
import { type ClusterView, type GroupView, isBlocked } from '../view/cluster-view.js';

/** The reason why a group has no quorum, as one node reports it: a message and a machine-readable code. */
export interface LostQuorum {
  readonly text: string;
  readonly code: ObstacleDiagnosis['code'];
}

/** Returns the most informative of the nodes' reasons why a group has no quorum, or undefined if it has one. */
export const lostQuorumOf = (group: GroupView): LostQuorum | undefined => {
  if (!isBlocked(group)) return undefined;
  const reasons = [...group.reports.values()].flatMap(({ verdict: { cause, reason: text = '' }, obstacleDiagnosis }) =>
    cause === 'NO_QUORUM' ? [{ text, code: obstacleDiagnosis?.code ?? 'UNAVAILABLE' }] : [],
  );
  // A node without data assumes that the cluster is new and reports `AWAITING_BOOTSTRAP`, which may be wrong. So prefer any other node's
  // explanation of why the group has no leader.
  return reasons.find(({ code }) => code === 'VOTERS_LOST_DATA') ?? reasons.find(({ code }) => code !== 'AWAITING_BOOTSTRAP') ?? reasons[0];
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
