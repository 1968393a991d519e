import { groupsText } from '../text/format.js';
import { type GroupView, hasMember, isBlocked, type NodeView } from './cluster-view.js';

/** Whether a node can serve its callers, and the reason unless it can. */
export interface NodeReadiness {
  readonly label: 'yes' | 'no' | 'no quorum' | 'unconfirmed';
  readonly reason?: string;
}

/**
 * Combines a node's own readiness with what the cluster knows about its groups. A node notices the loss of a quorum only after some
 * seconds, and a witness or a read replica of 0.14 never does.
 */
export const readinessOf = ({ node, notReady, peers }: NonNullable<NodeView['status']>, groups: readonly GroupView[]): NodeReadiness => {
  if (notReady !== undefined) return { label: 'no', reason: notReady };
  const own = groups.filter((group) => group.reports.has(node) && hasMember(group, node));
  const reasonFor = (affected: readonly GroupView[], problem: string): string =>
    `its probe /readyz passes, but ${problem} in ${groupsText(affected.map(({ name }) => name))}`;
  const blocked = own.filter(isBlocked);
  if (blocked.length > 0) return { label: 'no quorum', reason: reasonFor(blocked, 'nothing can be decided') };
  const doubtful = own.filter(
    ({ quorumUnconfirmed, leader }) => quorumUnconfirmed || (leader !== undefined && peers[leader] === 'disconnected'),
  );
  return doubtful.length > 0 ? { label: 'unconfirmed', reason: reasonFor(doubtful, 'it may not reach a quorum') } : { label: 'yes' };
};
