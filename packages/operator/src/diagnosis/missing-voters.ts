import { formatList, groupsText } from '../text/format.js';
import type { ClusterView, GroupView } from '../view/cluster-view.js';
import type { Check } from './finding.js';
import { groupByContent } from './group-by-content.js';

/** Returns the members of a group that is meant to run on all nodes, and none for a group with `initialMembers`. */
const unplacedMembersOf = ({ members, reports }: GroupView): readonly string[] => {
  const initial = [...reports.values()].map((status) => status['synod:unplacedOn']).find((nodes) => nodes !== undefined);
  if (initial === undefined) return [];
  return members.length > 0 ? members : initial;
};

const hasLog = ({ reports }: GroupView): boolean => [...reports.values()].some(({ membersVersion }) => membersVersion !== undefined);

/** Returns the cluster's voters that a serving group has never had. A node that is joining or leaving is not among them. */
const missingVotersOf = (group: GroupView, { nodes, groups }: ClusterView): readonly string[] => {
  const members = unplacedMembersOf(group);
  if (members.length === 0 || group.verdict.cause === 'NO_QUORUM') return [];
  const clusterMembers = new Set(groups.flatMap(unplacedMembersOf));
  return nodes.flatMap(({ name, status }) => {
    const isVoter = status?.members?.list.some(({ node, roles }) => node === name && roles.includes('acceptor'));
    const isOutside = hasLog(group) ? group.reports.get(name)?.noVoteDiagnosis?.code === 'NOT_YET_MEMBER' : group.reports.has(name);
    return isVoter && isOutside && status?.addition === undefined && clusterMembers.has(name) && !members.includes(name) ? name : [];
  });
};

/** Reports the groups that have fewer voters than their cluster without having been placed so, such as those that 0.14 has added. */
export const missingVoters: Check = (view) =>
  groupByContent(view.groups.map((group) => [group.name, { nodes: missingVotersOf(group, view), isLog: hasLog(group) }])).flatMap(
    ([{ nodes, isLog }, groups]) =>
      nodes.length === 0
        ? []
        : {
            code: 'MISSING_VOTERS',
            weight: 'may soon',
            text: `${formatList(nodes)} ${nodes.length === 1 ? 'votes' : 'vote'} in the cluster, but not in ${groupsText(groups)}, whose data is therefore on fewer disks.`,
            advice: isLog
              ? `Run ${nodes.map((node) => `"synod members add ${node}"`).join(', and then ')}.`
              : 'A group without a log of its own cannot gain members. Move its data to a new group whose initialMembers list the current members (docs/change-a-deployment.md).',
            short: 'not in every group',
            nodes,
            groups,
          },
  );
