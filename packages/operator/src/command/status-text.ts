import { hasProblems } from '../diagnosis/diagnosis.js';
import { failingJobsOf, failureText } from '../diagnosis/failing-jobs.js';
import type { Finding } from '../diagnosis/finding.js';
import { LEGACY_LOG_LABEL } from '../diagnosis/legacy-logs.js';
import { writeTurnOf } from '../diagnosis/long-write-locks.js';
import { switchLines } from '../diagnosis/protocol-switch.js';
import { bytesText, CAUSE_LABELS, counted, countText, formatList, groupsText, msText, table } from '../text/format.js';
import { actorReportsOf } from '../view/actor-status.js';
import {
  type ClusterView,
  clientsRefusedBy,
  type GroupView,
  isGroupWide,
  isUp,
  type NodeView,
  unqueriedNodes,
} from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import { readinessOf } from '../view/node-readiness.js';
import { unresponsiveText } from '../view/unresponsive-text.js';

/** Max number of groups that are listed one per line. More are summarized. */
const MAX_LISTED_GROUPS = 12;

export const statusText = (clusterView: ClusterView, findings: readonly Finding[]): readonly string[] => {
  const responded = clusterView.nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
  const others = unqueriedNodes(clusterView);
  return [
    ...table([NODE_HEADERS, ...clusterView.nodes.map((node) => nodeCells(node, clusterView, findings))]),
    '',
    ...(clusterView.groups.length <= MAX_LISTED_GROUPS
      ? table([GROUP_HEADERS, ...clusterView.groups.map((group) => groupCells(group, clusterView))])
      : groupsSummary(clusterView)),
    ...switchLines(clusterView.groups),
    ...clusterView.groups.flatMap(writeTurnLines),
    ...clusterView.groups.flatMap(actorLines),
    ...clusterView.groups.flatMap((group) => failingJobsOf(group).map((job) => `${group.name}: ${failureText(job)}`)),
    ...(clusterView.silent.length > 0 ? ['', ...unresponsiveText(clusterView.silent)] : []),
    ...(others.length > 0
      ? [
          '',
          `Only ${formatList(responded)} responded. For the full status of ${formatList(others)}, pass all ports: --at HOST:PORT,HOST:PORT`,
        ]
      : []),
    ...(findings.length > 0 ? ['', `Run "synod why" for ${hasProblems(findings) ? 'causes and remedies' : 'notes'}`] : []),
  ];
};

const writeTurnLines = (group: GroupView): readonly string[] => {
  const turn = writeTurnOf(group);
  return turn === undefined ? [] : [`${group.name}: ${turn.holder} has held the write turn for ${msText(turn.heldMs)}`];
};

const actorLines = (group: GroupView): readonly string[] => {
  const [actors] = actorReportsOf(group);
  if (actors === undefined) return [];
  const version = actors.storeVersion === 1 ? '; the store has not switched to version 2' : '';
  return [`${group.name}: ${counted(actors.messages, 'message')} in inboxes, ${counted(actors.deadLetters, 'dead letter')}${version}`];
};

const NODE_HEADERS = ['NODE', 'STATE', 'READY', 'LEADS', 'BEHIND', 'SYNC', 'SLOWEST', 'FREE', 'VERSION', 'PROBLEMS'];

const nodeCells = (node: NodeView, { groups }: ClusterView, findings: readonly Finding[]): readonly string[] => {
  const { name, status } = node;
  const leads = groups.filter(({ leader }) => leader === name).length;
  const behind = groups.flatMap((group) => group.behind.get(name) ?? []);
  const { count = 0, mean = 0, atMost } = status?.lately?.syncs ?? {};
  const problems = findings.filter(({ nodes, short }) => short !== '' && nodes.includes(name)).map(({ short }) => short);
  return [
    name,
    status?.state ?? (node.hangs ? 'hung' : isUp(node) ? 'not asked' : 'unreachable'),
    status === undefined ? '?' : readinessOf(status, groups).label,
    leads === 0 ? '-' : `${leads} of ${groups.length}`,
    behind.length === 0 ? '?' : countText(Math.max(...behind)),
    status === undefined ? '?' : count === 0 ? '-' : msText(mean),
    atMost === undefined ? (status === undefined ? '?' : '-') : msText(atMost),
    status === undefined ? '?' : status.freeBytes === undefined ? '-' : bytesText(status.freeBytes),
    status === undefined ? '?' : (status.version ?? '-'),
    [...new Set(problems)].join(', ') || '-',
  ];
};

const GROUP_HEADERS = ['GROUP', 'LEADER', 'CHOSEN', 'STATE'];

const groupCells = (group: GroupView, view: ClusterView): readonly string[] => [
  group.name,
  group.leader ?? '-',
  group.chosen === undefined ? '-' : countText(group.chosen),
  outageText(group, view) ?? ([...group.reports.values()].some(({ change }) => change !== undefined) ? 'members change' : 'serves'),
];

/** Returns a group's verdict in a few words, or undefined if it serves. */
const outageText = (group: GroupView, view: ClusterView): string | undefined => {
  const { reads, cause } = group.verdict;
  if (cause === undefined && group.quorumUnconfirmed) return 'quorum unconfirmed';
  if (cause === undefined) return clientsRefusedBy(group).length > 0 ? `not all writes (${CAUSE_LABELS.MEMORY_FULL})` : undefined;
  const where = isGroupWide(group, view) ? '' : ` at ${formatList([...group.reports.keys()])}`;
  const isWaiting = cause === 'NO_QUORUM' && view.nodes.some(({ status }) => status?.legacyLogWait !== undefined);
  const label = isWaiting ? LEGACY_LOG_LABEL : (CAUSE_LABELS[cause] ?? cause);
  return `${reads ? 'reads only' : 'unavailable'}${where} (${label})`;
};

const groupsSummary = (view: ClusterView): readonly string[] => {
  const byOutage = groupByValue(view.groups.map((group) => [group.name, outageText(group, view)] as const));
  const outages = [...byOutage].flatMap(([text, names]) => (text === undefined ? [] : `${groupsText(names)}: ${text}`));
  const { length } = view.groups;
  return [
    outages.length === 0 ? `${length} groups, and all serve` : `${length} groups; ${byOutage.get(undefined)?.length ?? 0} serve`,
    ...outages,
  ];
};
