import type { ClosedGroupStatus } from '@synod/core/internal';
import { formatList, groupsText, sentence } from '../text/format.js';
import { type GroupView, isBlocked } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';
import { groupByContent } from './group-by-content.js';

/** Returns true if a node's program does not define the group's quorum rule. */
export const lacksQuorumRule = (report: ClosedGroupStatus | undefined): boolean =>
  report?.noVoteDiagnosis?.code === 'UNKNOWN_QUORUMS' || report?.obstacleDiagnosis?.code === 'UNKNOWN_QUORUMS';

const hasSwitched = ({ reports }: GroupView): boolean => [...reports.values()].some(({ activeProtocol }) => activeProtocol !== undefined);

/** Returns the remedy for groups that have no leader because members were rolled back after a switch. Undefined if none was. */
export const rolledBackRemedy = (blocked: readonly GroupView[]): Pick<Finding, 'advice' | 'step'> | undefined => {
  const reports = blocked.filter(hasSwitched).flatMap((group) => [...group.reports].filter(([, report]) => lacksQuorumRule(report)));
  if (reports.length === 0) return undefined;
  const first = reports.some(([, { activeProtocol }]) => activeProtocol === 'multiPaxos') ? 'fastMajority' : 'majority';
  return {
    step: 'RESTORE_STARTED_AS',
    advice: `Restart ${formatList([...new Set(reports.map(([node]) => node))])} with the program that has startedAs, and start any member that is down. No data is lost. Then go back in two rolls: first quorums(${first}) with startedAs, and then the previous program.`,
  };
};

/** Returns the remedy for a node that lacks the protocol to which one of the named groups has switched. Undefined if none has. */
export const switchBackRemedy = (groups: readonly GroupView[], names: readonly string[]): Pick<Finding, 'advice' | 'step'> | undefined => {
  const switched = groups.filter((group) => names.includes(group.name) && hasSwitched(group));
  if (switched.length === 0) return undefined;
  const advice =
    'The leader is switching the group back. Stop no other node until this one is ready. If it stays unready, restart it with startedAs again, and go back in two rolls.';
  // A node that was rolled back in the middle of a switch can still lead under the previous quorums, but cannot complete the change.
  const isStuck = (group: GroupView): boolean => isBlocked(group) || lacksQuorumRule(group.reports.get(group.leader ?? ''));
  return rolledBackRemedy(switched.filter(isStuck)) ?? { step: 'AWAIT_ROLLBACK', advice };
};

/** Reports the nodes that lack a quorum rule, and so can neither lead nor serve. `withoutVote` reports the voters among them. */
export const nonVotersWithoutQuorumRule: Check = ({ groups }) => {
  const reports = groups.flatMap((group) =>
    [...group.reports]
      .filter(([, report]) => lacksQuorumRule(report) && report.noVoteDiagnosis?.code !== 'UNKNOWN_QUORUMS')
      .map(([node, { obstacle: reason = '' }]) => [group.name, { node, reason }] as const),
  );
  return groupByContent(reports).map(([{ node, reason }, names]) => ({
    code: 'UNKNOWN_QUORUMS',
    weight: 'may soon',
    text: `Node ${node} cannot serve requests in ${groupsText(names)}. ${sentence(reason)}`,
    advice: 'Restart it on its data, with a program that defines this quorum rule.',
    ...switchBackRemedy(groups, names),
    short: 'unavailable',
    nodes: [node],
    groups: names,
  }));
};
