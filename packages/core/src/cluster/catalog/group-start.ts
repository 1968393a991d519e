import type { GroupStart } from '../../replication/log/membership.js';
import type { PendingStart } from '../directory/started-groups.js';
import type { Survey } from './collect-group-lists.js';

/**
 * Returns the start to propose to the deciding log, if any. It covers the groups that are proven unformed, and that every member runs.
 * Silence proves nothing: a member that is down may have the data of a group that has formed. All members must name the same log,
 * because two logs could start a group on different members.
 */
export const planGroupStart = ({ log, configuration, groups }: PendingStart, { catalogs, stranded }: Survey): GroupStart | undefined => {
  const reportOf = (node: string) => catalogs.get(node)?.formation?.start;
  if (configuration.members.some(({ node }) => reportOf(node)?.log !== log)) return undefined;
  const isReady = (group: string): boolean =>
    stranded.get(group)?.isUnformed === true && configuration.members.every(({ node }) => reportOf(node)?.pending.includes(group));
  const members = configuration.members.map((member) => ({ ...member, data: reportOf(member.node)?.generation ?? member.data }));
  return groups.some(isReady) ? { groups: groups.filter(isReady), version: configuration.version, members } : undefined;
};
