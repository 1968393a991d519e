import { countText, formatList, type GroupView } from '@synod/operator/internal/browser';

/**
 * Describes which nodes lead, with the number of groups per leader if there are several. Returns an empty string if there is no leader, as
 * in some protocols.
 */
export const leadersText = (groups: readonly Pick<GroupView, 'leader'>[]): string => {
  const counts = new Map<string, number>();
  for (const { leader } of groups) if (leader !== undefined) counts.set(leader, (counts.get(leader) ?? 0) + 1);
  const leaders = [...counts].sort(([one], [other]) => (one < other ? -1 : 1));
  if (leaders.length === 0) return '';
  if (leaders[0]?.[1] === groups.length) return `Node ${leaders[0]?.[0]} is the leader. `;
  return `Of ${countText(groups.length)} groups, ${formatList(leaders.map(([node, count]) => `${node} leads ${countText(count)}`))}. `;
};
