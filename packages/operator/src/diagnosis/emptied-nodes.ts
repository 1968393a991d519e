import type { ClosedGroupStatus } from '@synod/core/internal';
import { type ClusterView, type GroupView, hasMember, isBlocked, type NodeView } from '../view/cluster-view.js';

const hasClusterId = ({ status }: NodeView): boolean => status?.identity !== undefined;

/** Returns true if a voter has data of its group. Only founders are `formed`, and a restarted voter needs a majority to be `admitted`. */
export const hasGroupData = ({ lostData, formed, admitted, chosen = 0 }: Partial<ClosedGroupStatus> = {}): boolean =>
  lostData === undefined && (formed === true || admitted === true || chosen > 0);

/**
 * Returns the empty voters of a blocked group that cannot learn the cluster's id, because the voters that have their data are no majority.
 * The nodes that have the id refuse their frames, so the empty ones never learn that they have lost data.
 */
const votersWithoutId = (group: GroupView, nodes: readonly NodeView[]): readonly string[] => {
  const voters = nodes.filter(({ name }) => hasMember(group, name) && group.reports.get(name)?.roles.includes('acceptor'));
  const empty = voters.filter((node) => !hasClusterId(node) && group.reports.get(node.name)?.formed === false);
  // The only trace of the cluster may be a removed node, or one that has learned the members from it.
  const provesHistory = (report: Partial<ClosedGroupStatus> = {}): boolean => hasGroupData(report) || (report.membersVersion ?? 0) > 0;
  const hasSurvivor = nodes.some((node) => hasClusterId(node) && provesHistory(group.reports.get(node.name)));
  return isBlocked(group) && hasSurvivor && 2 * empty.length >= voters.length ? empty.map(({ name }) => name) : [];
};

/** Returns a function that is true for two nodes that miss each other for that reason, and not because of the network. */
export const refusalsWithoutId = ({ groups, nodes }: ClusterView): ((one: string, other: string) => boolean) => {
  if (groups.every((group) => votersWithoutId(group, nodes).length === 0)) return () => false;
  // Empty nodes outside that group cannot learn the id either.
  const empty = new Set(nodes.flatMap((node) => (node.status?.state === 'running' && !hasClusterId(node) ? node.name : [])));
  return (one, other) => empty.has(one) !== empty.has(other);
};

/** Returns the running members of the groups that have lost their data. */
export const emptiedNodesIn = (groups: readonly GroupView[], { nodes }: ClusterView): readonly string[] => {
  const replaced = groups.flatMap(({ reports }) =>
    [...reports].flatMap(([node, { noVoteDiagnosis }]) => (noVoteDiagnosis?.code === 'DATA_REPLACED' ? node : [])),
  );
  return [...new Set([...replaced, ...groups.flatMap((group) => votersWithoutId(group, nodes))])].sort();
};

/** Returns the emptied voters without which a group that still has a leader lacks a quorum, and cannot change its voters. */
export const irreplaceableVotersOf = (group: GroupView): readonly string[] => {
  const { leader = '', reports } = group;
  const voters = reports.get(leader)?.irreplaceableVoters ?? [];
  // The leader's report lags behind a node that has returned with its data.
  const hasReturned = (node: string): boolean => reports.has(node) && reports.get(node)?.noVoteDiagnosis?.code !== 'DATA_REPLACED';
  return isBlocked(group) || voters.some(hasReturned) ? [] : voters;
};
