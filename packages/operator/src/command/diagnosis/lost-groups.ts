import { type ClusterView, type GroupView, isBlocked } from '../cluster/cluster-view.js';
import { formatList, groupsText } from '../format.js';
import { hasGroupData } from './emptied-nodes.js';
import { type Check, type Finding, groupByValue } from './finding.js';
import { RECOVERY_STEPS } from './outages.js';

/** Returns the voters that have lost their data, if the others are no majority, and no responding voter has data of the group. */
const emptiedVotersOf = ({ told, verdict }: GroupView): readonly string[] => {
  const emptied = [...told].flatMap(([node, { lostData }]) => (lostData === undefined ? [] : node)).sort();
  const voters = new Set([...told.values()].flatMap(({ lostData }) => lostData?.voters ?? []));
  const hasSurvivor = [...told].some(([node, status]) => voters.has(node) && hasGroupData(status));
  return hasSurvivor || verdict.writes || 2 * emptied.length < voters.size ? [] : emptied;
};

/** Returns the voters of a blocked group that would found it at their next start, unless there is a sign that it has had data. */
const firstStartVotersOf = (group: GroupView, { nodes }: ClusterView): readonly string[] => {
  const hasServed = [...group.told.values()].some(({ chosen, applied, membersVersion }) => chosen || applied || membersVersion);
  const empty = [...group.told].flatMap(([node, { noVoteDiagnosis, lostData }]) =>
    noVoteDiagnosis?.code === 'DATA_REPLACED' || lostData ? node : [],
  );
  const mayBeNew = (node: string): boolean => nodes.some(({ name, status }) => name === node && status?.mayBeNewJoiner);
  return isBlocked(group) && !hasServed && empty.every(mayBeNew) ? empty.sort() : [];
};

/** Reports the groups whose voters have started empty, and refuse to form them. */
export const lostGroups: Check = (view) => {
  const report = (votersOf: typeof firstStartVotersOf, findingOf: typeof dataLost): readonly Finding[] =>
    [...groupByValue(view.groups.map((group) => [group.name, votersOf(group, view).join()] as const))].flatMap(([key, names]) =>
      key === '' ? [] : findingOf(key.split(','), names),
    );
  return [...report(emptiedVotersOf, dataLost), ...report(firstStartVotersOf, secondStartNeeded)];
};

const secondStartNeeded = (nodes: readonly string[], names: readonly string[]): Finding => ({
  code: 'SECOND_START_NEEDED',
  weight: 'nothing commits',
  text: `Nothing can be decided in ${groupsText(names)}. ${formatList(nodes)} joined with an empty data directory, and a joining node founds a group only at its second start.`,
  advice: `If the group is new, start all its initial members, and restart ${formatList(nodes)} once, keeping the data directories. If it has served before, that restart could start it empty: mount the previous volumes first, or see "synod recover".`,
  short: 'awaits its second start',
  nodes,
  groups: names,
});

const dataLost = (nodes: readonly string[], names: readonly string[]): Finding => ({
  code: 'GROUP_DATA_LOST',
  weight: 'nothing commits',
  text: `Nothing can be decided in ${groupsText(names)}. ${formatList(nodes)} started with an empty data directory, and no voting node that responds has the previous data.`,
  advice: `Bring the data back: check that the volumes are mounted, and restart these nodes on their previous data. If it is permanently lost, restore it from a backup: ${RECOVERY_STEPS} If the data is not needed, or the group has never served, rename the group in the program instead: it then starts empty.`,
  step: 'RETURN_DATA',
  short: 'lost its data',
  nodes,
  groups: names,
});

/** Returns the view without those groups, for which the usual advice is wrong. */
export const withoutLostGroups = (view: ClusterView): ClusterView => ({
  ...view,
  groups: view.groups.filter((group) => emptiedVotersOf(group).length === 0 && firstStartVotersOf(group, view).length === 0),
});
