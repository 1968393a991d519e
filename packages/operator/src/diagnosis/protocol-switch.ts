import type { ClosedGroupStatus } from '@synod/core/internal';
import { formatList, groupsText, sentence } from '../text/format.js';
import type { GroupView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';
import { groupByContent } from './group-by-content.js';

const PROTOCOL_NAMES = { multiPaxos: 'Multi-Paxos', fastPaxos: 'Fast Paxos' } as const;

const leaderReportOf = ({ leader = '', reports }: GroupView): ClosedGroupStatus | undefined => reports.get(leader);

/** Returns the members that a switch waits for. A leader with the previous program reports none, so the others' reports decide. */
const awaitedMembers = (group: GroupView): readonly string[] => {
  const { reports, members } = group;
  const { switchWaitsFor, switchProblem, change } = leaderReportOf(group) ?? {};
  if (switchWaitsFor !== undefined || switchProblem !== undefined || change !== undefined) return switchWaitsFor ?? [];
  const asking = members.filter((node) => reports.get(node)?.wantedQuorums !== undefined);
  return asking.length === 0 ? [] : members.filter((node) => reports.has(node) && !asking.includes(node));
};

/** Describes the active protocol and the fast votes in a few words. Undefined if the group does not switch. */
const activeProtocolText = (group: GroupView): string | undefined => {
  const reports = [...group.reports];
  const { activeProtocol, activeQuorums } = [leaderReportOf(group), ...group.reports.values()].find((each) => each?.activeProtocol) ?? {};
  if (activeProtocol === undefined) return undefined;
  const text = `${PROTOCOL_NAMES[activeProtocol]}${activeQuorums === undefined ? '' : ` with the quorums ${activeQuorums}`}`;
  const holding = (holds: boolean) => reports.filter(([, { holdsFastVotes }]) => holdsFastVotes === holds).map(([node]) => node);
  const votes = [
    ...(holding(true).length > 0 ? [`fast votes on ${formatList(holding(true))}`] : []),
    ...(holding(false).length > 0 ? [`no fast vote on ${formatList(holding(false))}`] : []),
  ];
  return [text, ...votes].join('; ');
};

const twoRollsText = ({ activeProtocol, rollback }: ClosedGroupStatus): string => {
  const first = activeProtocol === 'fastPaxos' ? 'majority' : 'fastMajority';
  const restored = rollback?.quorums === first ? '' : ` (or the earlier rule, ${rollback?.quorums})`;
  return `first quorums(${first})${restored} with startedAs, and then the previous program`;
};

/** Returns the members that make a rollback take two rolls even if all members are up. */
const neededWithAllUp = (report: ClosedGroupStatus | undefined): readonly string[] =>
  (report?.rollback?.outage ?? report?.rollback)?.needs ?? [];

const rollbackText = (report: ClosedGroupStatus): string => {
  const missing = report.rollback?.outage?.missing;
  if (missing !== undefined) return `for a rollback, start ${formatList(missing)} first`;
  return neededWithAllUp(report).length === 0 ? 'the rollback takes one roll' : `the rollback takes two rolls: ${twoRollsText(report)}`;
};

/** Returns the lines of `synod status` about the groups that switch their protocol. */
export const switchLines = (groups: readonly GroupView[]): readonly string[] =>
  groupByContent(groups.map((group) => [group.name, switchSummary(group)])).map(
    ([text, names]) => `${names.length === 1 ? names[0] : groupsText(names)}: ${text}`,
  );

const switchSummary = (group: GroupView): string | undefined => {
  const active = activeProtocolText(group);
  const awaited = awaitedMembers(group);
  const report = leaderReportOf(group);
  return (
    active &&
    [
      `runs ${active}`,
      ...(awaited.length > 0 ? [`a switch waits for ${formatList(awaited)}`] : []),
      ...(report?.rollback === undefined ? [] : [rollbackText(report)]),
    ].join('; ')
  );
};

/** A finding whose text follows the names of its groups. */
type GroupFinding = Omit<Finding, 'groups'>;

const findingsOf = (group: GroupView): readonly GroupFinding[] => {
  const report = leaderReportOf(group);
  const awaited = awaitedMembers(group);
  const found: GroupFinding[] = [];
  if (report?.switchProblem !== undefined)
    found.push({
      code: 'SWITCH_BLOCKED',
      weight: 'may soon',
      text: `the quorums that the programs ask for cannot take effect. ${sentence(report.switchProblem)}`,
      advice: 'If the rule is at fault, correct quorums(…) in the program, and restart the members one at a time.',
      short: '',
      nodes: [],
    });
  if (awaited.length > 0)
    found.push({
      code: 'SWITCH_WAITS',
      weight: 'note',
      text: `a switch of the protocol or the quorums waits for ${formatList(awaited)}.`,
      advice:
        'Finish the rolling restart, so that all members run the same program: in a rollback, continue with the other members. Remove a member that is permanently gone.',
      short: 'switch waits',
      nodes: awaited,
    });
  const missing = report?.rollback?.outage?.missing;
  const needs = neededWithAllUp(report);
  if (missing !== undefined)
    found.push({
      code: 'ROLLBACK_WAITS',
      weight: 'note',
      text: `a rollback to the previous protocol cannot complete without ${formatList(missing)}.`,
      advice: `To go back, start ${formatList(missing)} first. Replace or remove a member that is permanently gone.`,
      short: '',
      nodes: missing,
    });
  if (report !== undefined && needs.length > 0)
    found.push({
      code: 'ROLLBACK_TWO_ROLLS',
      weight: 'note',
      text: `a rollback of ${formatList(needs)} to the previous protocol would leave no quorum or no leader.`,
      advice: `To go back, start any member that is down, and roll twice: ${twoRollsText(report)}.`,
      short: '',
      nodes: needs,
    });
  return found;
};

/** Reports a protocol switch that waits or is blocked, and one that a single rolling restart cannot undo. */
export const protocolSwitches: Check = ({ groups }) =>
  groupByContent(groups.flatMap((group) => findingsOf(group).map((found) => [group.name, found] as const))).map(([found, names]) => ({
    ...found,
    text: `In ${groupsText(names)}, ${found.text}`,
    groups: names,
  }));
