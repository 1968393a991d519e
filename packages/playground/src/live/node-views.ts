import type { ClosedGroupStatus } from '@synod/core/internal';
import { countText, lagText, msText, type NodeView as SeenNode } from '@synod/operator/internal/browser';
import { UNSEEN } from '../history/initial-node-view.js';
import type { NodeView, StatusLine } from '../history/node-view-builder.js';
import { truncate } from '../page/truncate.js';
import type { LiveView } from './live-view-builder.js';
import type { NodeRates } from './rate-tracker.js';

/** Returns the views of a live cluster's nodes for the diagram, with each node's role in the given group. */
export const viewsOf = (seen: LiveView, group: string | undefined): readonly NodeView[] =>
  seen.view.nodes.map((node) => ({
    ...UNSEEN,
    state: 'up',
    node: node.name,
    ...roleOf(node, group, seen),
    facts: factsOf(node, group, seen),
  }));

/** The phases, as named in a node's status, in which the node is campaigning to become the leader. */
const CAMPAIGN_PHASES: readonly unknown[] = ['scouting', 'probing'];

/** Speculative Paxos reports a leader, but no ballot. */
const ballotText = (ballot: unknown): string => String(ballot ?? 'ballot unknown');

const roleOf = ({ name, status, heardBy, hangs }: SeenNode, group: string | undefined, { view }: LiveView): Partial<NodeView> => {
  const groupView = view.groups.find((each) => each.name === group);
  if (status === undefined) {
    // Show the node as down if no peer is in contact with it, or if it hangs: peers keep their connections to a suspended process.
    if (heardBy.length === 0 || hangs) return { state: 'down', down: '✗ no response' };
    const ballot = [...(groupView?.reports.values() ?? [])].find(({ leader }) => leader === name)?.ballot;
    if (groupView?.leader === name) return { leading: 'leads', ballot: ballotText(ballot) };
    return { idle: 'no status' };
  }
  if (status.state !== 'running') return { state: 'down', down: status.state };
  const { leader, ballot, phase, noVote, noVoteDiagnosis }: Partial<ClosedGroupStatus> =
    (group !== undefined && status.groups[group]) || {};
  if (leader === name) return groupView?.leader === name ? { leading: 'leads', ballot: ballotText(ballot) } : { idle: 'stale leader' };
  if (noVoteDiagnosis?.code === 'REMOVED') return { idle: 'removed' };
  if (CAMPAIGN_PHASES.includes(phase)) return { idle: 'seeks election' };
  if (noVote !== undefined && noVoteDiagnosis?.code !== 'NOT_A_VOTER') return { idle: 'cannot vote' };
  if (leader !== undefined && groupView?.leader === undefined) return { idle: 'no leader' };
  // A node that reports no ballot runs a leaderless protocol, so label it "up" instead of "no leader".
  return { idle: leader !== undefined ? `follows ${leader}` : ballot === undefined ? 'up' : 'no leader' };
};

/** Max number of characters that fit on one line of a node's card in the diagram. */
const MAX_LINE_CHARACTERS = 22;

const diskText = ({ sync, late: lagMs }: NodeRates): string =>
  lagMs !== undefined ? `busy, ${msText(lagMs)} lag` : sync === undefined ? 'no disk syncs' : `disk ${msText(sync)}`;

const factsOf = (
  node: SeenNode,
  group: string | undefined,
  { view, findings, paces: rates, problems }: LiveView,
): readonly StatusLine[] => {
  const { name } = node;
  const groupView = view.groups.find((each) => each.name === group);
  const { chosen, applied, catchingUp, verdict } = groupView?.reports.get(name) ?? {};
  const behind = groupView?.behind.get(name);
  const nodeRates = rates.get(name);
  const problem = problems.get(name);
  // A node without a status, or without a quorum, may lack entries that this page does not know of.
  const isLagKnown = verdict?.reads === true && groupView?.verdict.reads === true && catchingUp === undefined;
  const finding = findings.find(({ nodes, short, code }) => nodes.includes(name) && short !== '' && code !== 'AWAY');
  const lines: (StatusLine | false | undefined)[] = [
    problem !== undefined && { text: truncate(problem.replace(/^.*: /, ''), MAX_LINE_CHARACTERS) },
    chosen !== undefined && { text: `chosen ${countText(chosen)}` },
    applied !== undefined && { text: `executed ${countText(applied)}` },
    behind === 0
      ? isLagKnown && { text: 'no lag when polled' }
      : groupView?.behind.has(name) && { text: `${lagText(groupView, name)} behind` },
    nodeRates && group !== undefined && { text: `${countText(Math.round(nodeRates.commands[group] ?? 0))} commands/s` },
    nodeRates && { text: diskText(nodeRates) },
    finding &&
      (finding.weight === 'note' ? { text: finding.short } : { text: truncate(`! ${finding.short}`, MAX_LINE_CHARACTERS), isWrong: true }),
  ];
  return lines.filter((line) => typeof line === 'object');
};
