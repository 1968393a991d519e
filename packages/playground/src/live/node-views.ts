import type { GroupStatus } from '@synod/core';
import { isUp, type NodeView as SeenNode } from '../../../operator/src/command/cluster/cluster-view.js';
import { countText, msText } from '../../../operator/src/command/format.js';
import type { Fact, NodeView } from '../history/picture.js';
import { UNSEEN } from '../history/unseen.js';
import { short } from '../page/short.js';
import type { LiveView } from './cluster.js';
import type { NodeRates } from './rates.js';

/** Returns the views of a live cluster's nodes for the diagram, with each node's role in the given group. */
export const viewsOf = (seen: LiveView, group: string | undefined): readonly NodeView[] =>
  seen.view.nodes.map((node) => ({
    ...UNSEEN,
    state: 'up',
    node: node.name,
    ...roleOf(node, group, seen),
    facts: factsOf(node, group, seen),
  }));

/** The phases in which a node is campaigning for leadership. */
const CAMPAIGN_PHASES: readonly unknown[] = ['scouting', 'probing'];

const roleOf = ({ name, status, heardBy, hangs }: SeenNode, group: string | undefined, { problems, view }: LiveView): Partial<NodeView> => {
  const of = view.groups.find((each) => each.name === group);
  if (status === undefined) {
    // Peers keep their connections to a suspended process, so `hangs` must be checked too.
    if (heardBy.length === 0 || hangs) return { state: 'down', down: '✗ no response' };
    const ballot = [...(of?.told.values() ?? [])].find(({ leader }) => leader === name)?.ballot;
    if (of?.leader === name) return { leading: 'leads', ballot: String(ballot) };
    return { idle: problems.has(name) ? 'up, no status' : 'up' };
  }
  if (status.state !== 'running') return { state: 'down', down: status.state };
  const { leader, ballot, phase, noVote }: Partial<GroupStatus> = (group !== undefined && status.groups[group]) || {};
  if (leader === name) return of?.leader === name ? { leading: 'leads', ballot: String(ballot) } : { idle: 'stale leader' };
  if (CAMPAIGN_PHASES.includes(phase)) return { leading: 'stands', ballot: 'votes' };
  if (noVote !== undefined) return { idle: 'cannot vote' };
  // Some protocols have no leader.
  return { idle: leader !== undefined ? `follows ${leader}` : ballot === undefined ? 'up' : 'no leader' };
};

/** Max number of characters that fit on one line of a card. */
const MAX_LINE_CHARACTERS = 22;

const diskText = ({ sync, late }: NodeRates): string =>
  late !== undefined ? `busy, ${msText(late)} lag` : sync === undefined ? 'disk idle' : `disk ${msText(sync)}`;

const factsOf = (node: SeenNode, group: string | undefined, { view, findings, paces, problems }: LiveView): readonly Fact[] => {
  const { name } = node;
  const seen = view.groups.find((each) => each.name === group);
  const { chosen, applied } = seen?.told.get(name) ?? {};
  const behind = seen?.behind.get(name);
  const pace = paces.get(name);
  const problem = problems.get(name);
  const isSilent = problem !== undefined || !isUp(node) || node.hangs === true;
  const wrong = findings.filter(({ nodes, short, code }) => nodes.includes(name) && short !== '' && code !== 'AWAY');
  const lines: (Fact | false | undefined)[] = [
    problem !== undefined && { text: short(problem.replace(/^.*: /, ''), MAX_LINE_CHARACTERS) },
    chosen !== undefined && { text: `chosen ${countText(chosen)}` },
    applied !== undefined && { text: `executed ${countText(applied)}` },
    // An unresponsive node is not shown as up to date, since it is unknown whether it executed everything that it received.
    behind !== undefined && (behind > 0 || !isSilent) && { text: behind === 0 ? 'up to date' : `${countText(behind)} behind` },
    pace && group !== undefined && { text: `${countText(Math.round(pace.commands[group] ?? 0))} commands/s` },
    pace && { text: diskText(pace) },
    wrong[0] && { text: short(`! ${wrong[0].short}`, MAX_LINE_CHARACTERS), isWrong: true },
  ];
  return lines.filter((line) => typeof line === 'object');
};
