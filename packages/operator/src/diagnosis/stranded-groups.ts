import { groupsText, sentence } from '../text/format.js';
import type { ClusterView, GroupView } from '../view/cluster-view.js';
import type { Check } from './finding.js';
import { groupByContent } from './group-by-content.js';

/** A node's report that a group cannot form on its initial voters. */
interface Report {
  readonly reason: string;
  readonly removed: readonly string[];
  readonly isUnformed: boolean;
}

/** Returns the most conclusive report, unless a node shows that the group has formed. A node that is cut off may not know that. */
const reportOf = ({ reports, chosen = 0 }: GroupView): Report | undefined => {
  const statuses = [...reports.values()];
  if (chosen > 0 || statuses.some(({ formed, membersVersion = 0 }) => formed === true || membersVersion > 0)) return undefined;
  const stranded = statuses.flatMap(({ obstacle: reason = '', obstacleDiagnosis: diagnosis }) => {
    // Such a group needs no other remedy than the members that it waits for.
    if (diagnosis?.code === 'AWAITING_START') return { reason, removed: diagnosis.removed, isUnformed: false };
    return diagnosis?.code === 'AWAITING_REMOVED_NODES' ? { reason, removed: diagnosis.nodes, isUnformed: diagnosis.isUnformed } : [];
  });
  return stranded.find(({ isUnformed }) => isUnformed) ?? stranded[0];
};

export const strandedGroups: Check = ({ groups }) =>
  groupByContent(groups.map((group) => [group.name, reportOf(group)])).map(([report, names]) => ({
    code: 'NO_LEADER',
    weight: 'nothing commits',
    text: `Nothing can be decided in ${groupsText(names)}. ${sentence(report.reason)}`,
    advice: report.isUnformed
      ? 'Deploy that change node by node. No member has data of the group, and membership changes skip it until then.'
      : 'Start the members that are down, and finish any rollout or upgrade, so that all members can report whether they have data of the group. Keep the data of any removed nodes until then.',
    step: report.isUnformed ? 'SET_INITIAL_MEMBERS' : 'START_NODES',
    short: '',
    nodes: [],
    groups: names,
  }));

/** Returns the view without those groups and their removed nodes, for which the usual advice is wrong. */
export const withoutStrandedGroups = (view: ClusterView): ClusterView => {
  const removed = new Set(view.groups.flatMap((group) => reportOf(group)?.removed ?? []));
  return {
    ...view,
    groups: view.groups.filter((group) => reportOf(group) === undefined),
    nodes: view.nodes.filter(({ name, status }) => status !== undefined || !removed.has(name)),
  };
};
