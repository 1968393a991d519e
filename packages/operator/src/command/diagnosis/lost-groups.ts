import type { ClusterView, GroupView } from '../cluster/cluster-view.js';
import { formatList, groupsText } from '../format.js';
import { hasGroupData } from './emptied-nodes.js';
import { type Check, groupByValue } from './finding.js';
import { RECOVERY_STEPS } from './outages.js';

/** Returns the voters that have lost their data, if the others are no majority, and no responding voter has data of the group. */
const emptiedVotersOf = ({ told, verdict }: GroupView): readonly string[] => {
  const emptied = [...told].flatMap(([node, { lostData }]) => (lostData === undefined ? [] : node)).sort();
  const voters = new Set([...told.values()].flatMap(({ lostData }) => lostData?.voters ?? []));
  const hasSurvivor = [...told].some(([node, status]) => voters.has(node) && hasGroupData(status));
  return hasSurvivor || verdict.writes || 2 * emptied.length < voters.size ? [] : emptied;
};

/** Reports the groups whose voters have started without their data, and refuse to form them again. */
export const lostGroups: Check = ({ groups }) =>
  [...groupByValue(groups.map((group) => [group.name, emptiedVotersOf(group).join()] as const))].flatMap(([key, names]) => {
    if (key === '') return [];
    const nodes = key.split(',');
    return {
      code: 'GROUP_DATA_LOST',
      weight: 'nothing commits',
      text: `Nothing can be decided in ${groupsText(names)}. ${formatList(nodes)} started with an empty data directory, and no voting node that responds has the previous data.`,
      advice: `Bring the data back: check that the volumes are mounted, and restart these nodes on their previous data. If it is permanently lost, restore it from a backup: ${RECOVERY_STEPS} If the data is not needed, or the group has never served, rename the group in the program instead: it then starts empty.`,
      step: 'RETURN_DATA',
      short: 'lost its data',
      nodes,
      groups: names,
    };
  });

/** Returns the view without those groups, for which the usual advice is wrong. */
export const withoutLostGroups = (view: ClusterView): ClusterView => ({
  ...view,
  groups: view.groups.filter((group) => emptiedVotersOf(group).length === 0),
});
