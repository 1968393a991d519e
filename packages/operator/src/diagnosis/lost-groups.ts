import { formatList, groupsText } from '../text/format.js';
import { type ClusterView, type GroupView, isBlocked, type NodeView } from '../view/cluster-view.js';
import { hasGroupData } from './emptied-nodes.js';
import type { Check, Finding } from './finding.js';
import { groupByContent } from './group-by-content.js';
import { RECOVERY_STEPS } from './outages.js';

/** Returns the voters that have lost their data, if the others are no majority, and no responding voter has data of the group. */
const emptiedVotersOf = ({ reports, verdict }: GroupView): readonly string[] => {
  const emptied = [...reports].flatMap(([node, { lostData }]) => (lostData === undefined ? [] : node)).sort();
  const voters = new Set([...reports.values()].flatMap(({ lostData }) => lostData?.voters ?? []));
  const hasSurvivor = [...reports].some(([node, status]) => voters.has(node) && hasGroupData(status));
  return hasSurvivor || verdict.writes || 2 * emptied.length < voters.size ? [] : emptied;
};

const statusOf = (node: string, { nodes }: ClusterView): NodeView['status'] => nodes.find(({ name }) => name === node)?.status;

/** Returns true if every member runs, and reports no data of the group. A silent member may have it. */
const isEmptyEverywhere = ({ members, reports }: GroupView, view: ClusterView): boolean => {
  // A group with fixed members does not report them.
  const expected = members.length > 0 ? members : view.nodes.map(({ name }) => name);
  return (
    expected.every((node) => statusOf(node, view)?.state === 'running') &&
    (members.length > 0 ? members.every((node) => reports.has(node)) : view.silent.length === 0) &&
    ![...reports.values()].some(({ chosen, applied, membersVersion }) => chosen || applied || membersVersion)
  );
};

/** Returns the voters of a blocked group that would found it at their next start, unless a member may have its data. */
const firstStartVotersOf = (group: GroupView, view: ClusterView): readonly string[] => {
  const empty = [...group.reports].flatMap(([node, { noVoteDiagnosis, lostData }]) =>
    noVoteDiagnosis?.code === 'DATA_REPLACED' || lostData ? node : [],
  );
  const mayBeNew = (node: string): boolean => statusOf(node, view)?.possiblyNewJoiner !== undefined;
  return isBlocked(group) && isEmptyEverywhere(group, view) && empty.every(mayBeNew) ? empty.sort() : [];
};

/** Reports the groups whose voters have started empty, and refuse to form them. */
export const lostGroups: Check = (view) => {
  const report = (votersOf: typeof firstStartVotersOf, findingOf: typeof dataLost): readonly Finding[] =>
    groupByContent(view.groups.map((group) => [group.name, votersOf(group, view)])).flatMap(([nodes, names]) =>
      nodes.length === 0 ? [] : findingOf(nodes, names),
    );
  return [...report(emptiedVotersOf, dataLost), ...report(firstStartVotersOf, secondStartNeeded)];
};

const secondStartNeeded = (nodes: readonly string[], names: readonly string[]): Finding => ({
  code: 'SECOND_START_NEEDED',
  weight: 'nothing commits',
  text: `Nothing can be decided in ${groupsText(names)}. ${formatList(nodes)} joined with an empty data directory: either the group is new, or its data is missing.`,
  advice: `If the group has ever served, or you are not sure, do not restart these nodes on their current directories: the group could start empty. Mount their previous volumes first, or see "synod recover". Only if the group has never served, restart ${formatList(nodes)} once, keeping the data directories: a joining node founds a group at its second start.`,
  short: 'new, or lost its data',
  nodes,
  groups: names,
});

const dataLost = (nodes: readonly string[], names: readonly string[]): Finding => ({
  code: 'GROUP_DATA_LOST',
  weight: 'nothing commits',
  text: `Nothing can be decided in ${groupsText(names)}. ${formatList(nodes)} started with an empty data directory, and no voting node that responds has the previous data.`,
  advice: `Bring the data back: check that the volumes are mounted, and restart these nodes on their previous data. If it is permanently lost, restore it from a backup: ${RECOVERY_STEPS} If the data is not needed, or the group has never served, rename the group in the program instead, and list its old name in SYNOD_RETIRED_GROUPS: it then starts empty.`,
  step: 'RETURN_DATA',
  short: 'lost its data',
  nodes,
  groups: names,
});

/** Without a member's reply, an emptied node looks exactly like a new one, so the findings about lost data must remain. */
const isProbablyNew = (group: GroupView, view: ClusterView): boolean => {
  const voters = firstStartVotersOf(group, view);
  return voters.length > 0 && voters.every((node) => statusOf(node, view)?.possiblyNewJoiner?.hasReply);
};

/** Returns the view without those groups, for which the usual advice is wrong. */
export const withoutLostGroups = (view: ClusterView): ClusterView => ({
  ...view,
  groups: view.groups.filter((group) => emptiedVotersOf(group).length === 0 && !isProbablyNew(group, view)),
});
