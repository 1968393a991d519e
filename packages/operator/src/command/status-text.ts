import { silentText } from './cluster/silent.js';
import { isBlocked, isThere, notAsked, type SeenGroup, type SeenNode, type View } from './cluster/view.js';
import type { Finding } from './why/finding.js';
import { bytesText, countText, groupsText, listed, msText, table } from './words.js';

/** Max number of groups that are listed one per line. More are summarized. */
const FEW = 12;

/** Formats the cluster's status as human-readable lines. */
export const statusText = (view: View, findings: readonly Finding[]): readonly string[] => {
  const asked = view.nodes.filter(({ status }) => status !== undefined).map(({ name }) => name);
  const others = notAsked(view);
  return [
    ...table([NODE_HEADS, ...view.nodes.map((node) => nodeCells(node, view, findings))]),
    '',
    ...(view.groups.length <= FEW ? table([GROUP_HEADS, ...view.groups.map(groupCells)]) : manyGroups(view.groups)),
    ...(view.silent.length > 0 ? ['', ...silentText(view.silent)] : []),
    ...(others.length > 0
      ? ['', `Only ${listed(asked)} answered here. For all of ${listed(others)} name their ports, too: --at HOST:PORT,HOST:PORT`]
      : []),
    ...(findings.length > 0 ? ['', '"synod why" tells what that means, and what to do'] : []),
  ];
};

const NODE_HEADS = ['NODE', 'STATE', 'READY', 'LEADS', 'BEHIND', 'SYNC', 'SLOWEST', 'FREE', 'VERSION', 'WHAT IS WRONG'];

const nodeCells = (node: SeenNode, { groups }: View, findings: readonly Finding[]): readonly string[] => {
  const { name, status } = node;
  const leads = groups.filter(({ leader }) => leader === name).length;
  const behind = groups.flatMap((group) => group.behind.get(name) ?? []);
  const { count = 0, mean = 0, atMost } = status?.lately?.syncs ?? {};
  const wrong = findings.filter(({ nodes, short }) => short !== '' && nodes.includes(name)).map(({ short }) => short);
  return [
    name,
    status?.state ?? (node.hangs ? 'stands still' : isThere(node) ? 'not asked' : 'away'),
    status === undefined ? '?' : status.notReady === undefined ? 'yes' : 'no',
    leads === 0 ? '-' : `${leads} of ${groups.length}`,
    behind.length === 0 ? '?' : countText(Math.max(...behind)),
    status === undefined ? '?' : count === 0 ? '-' : msText(mean),
    atMost === undefined ? (status === undefined ? '?' : '-') : msText(atMost),
    status === undefined ? '?' : status.freeBytes === undefined ? '-' : bytesText(status.freeBytes),
    status === undefined ? '?' : (status.version ?? '-'),
    [...new Set(wrong)].join(', ') || '-',
  ];
};

const GROUP_HEADS = ['GROUP', 'LEADER', 'CHOSEN', 'STATE'];

const groupCells = (group: SeenGroup): readonly string[] => [
  group.name,
  group.leader ?? '-',
  group.chosen === undefined ? '-' : countText(group.chosen),
  stateOf(group),
];

/** Returns the STATE column of a group. A missing leader is not enough to report it as blocked, because some protocols have none. */
const stateOf = (group: SeenGroup): string => {
  const { told } = group;
  const isFull = [...told.values()].some(({ fullDisks = [] }) => (fullDisks as readonly string[]).length > 0);
  if (isBlocked(group)) return 'nothing can be decided';
  if (isFull) return 'reads only';
  return [...told.values()].some(({ change }) => change !== undefined) ? 'members change' : 'serves';
};

const manyGroups = (groups: readonly SeenGroup[]): readonly string[] => {
  const blocked = groups.filter((group) => stateOf(group) === 'nothing can be decided').map(({ name }) => name);
  if (blocked.length === 0) return [`${groups.length} groups, and all serve`];
  return [`${groups.length} groups; ${groups.length - blocked.length} serve, and nothing can be decided in ${groupsText(blocked)}`];
};
