import { type ClusterView, type GroupView, hasMember, lagText } from '@synod/operator/internal/browser';
import type { StatusMessage } from './feed-messages.js';

/** Max time in ms that a status is assumed to take from its node to the one that serves the page. */
const MAX_RESPONSE_TRANSIT_MS = 250;

const membersOf = (group: GroupView, { nodes }: ClusterView): readonly string[] =>
  nodes.map(({ name }) => name).filter((name) => hasMember(group, name));

/** Describes the largest lag in a group, or returns undefined if no node reports its progress. */
export const largestLagText = (group: GroupView, view: ClusterView): string | undefined => {
  const [furthest] = [...group.behind].sort(([, a], [, b]) => b - a);
  if (furthest === undefined) return undefined;
  const [node, entries] = furthest;
  const members = membersOf(group, view);
  if (entries === 0) return members.every((each) => group.reports.get(each)?.verdict.reads) ? 'none' : 'unknown';
  return members.every((each) => group.behind.has(each) || group.reports.get(each)?.verdict.reads)
    ? `${lagText(group, node)} (node ${node})`
    : 'unknown';
};

/**
 * Computes each node's replication lag. Nodes report at different times, and many entries are chosen in between, so each node is compared
 * only with reports that arrived before its status was taken.
 */
export class ReplicationLag {
  /** The last two reports of each node. */
  readonly #reports = new Map<string, readonly StatusMessage[]>();

  readonly #unresponsive = new Set<string>();

  onStatus(message: StatusMessage): void {
    this.#unresponsive.delete(message.node);
    this.#reports.set(message.node, [...(this.#reports.get(message.node) ?? []).slice(-1), message]);
  }

  /** Marks a node as unresponsive, so that its lag is computed from its last known progress and grows as the others advance. */
  markUnresponsive(node: string): void {
    this.#unresponsive.add(node);
  }

  /**
   * Returns `clusterView` with each node's replication lag lowered to the amount that the status reports prove. The nodes report at
   * different times, so comparing their reports directly would overstate the lag.
   */
  withCorrectedLag(clusterView: ClusterView): ClusterView {
    const groups = clusterView.groups.map((group) => {
      // The leader still reports the progress of nodes that have been removed.
      const members = membersOf(group, clusterView);
      const nodes = new Set([...group.behind.keys(), ...this.#unresponsive]);
      const behind = [...nodes].flatMap((node): [string, number][] => {
        const entries = members.includes(node) ? (this.#lagOf(node, group) ?? group.behind.get(node)) : undefined;
        return entries === undefined ? [] : [[node, entries]];
      });
      return { ...group, behind: new Map(behind) };
    });
    return { ...clusterView, groups };
  }

  /** Returns the number of chosen log entries that a node has not executed in a group, or undefined if it has not reported its progress. */
  #lagOf(node: string, { name: group, chosen: now = 0, behind }: GroupView): number | undefined {
    const last = this.#reports.get(node)?.at(-1);
    const { chosen = 0, applied } = last?.status.groups[group] ?? {};
    if (last === undefined || applied === undefined) return undefined;
    // For an unresponsive node, take the smaller of the lag that the leader reports and the lag by the node's last status, since the leader
    // may have more recent information than this page.
    if (this.#unresponsive.has(node)) return Math.min(behind.get(node) ?? Number.POSITIVE_INFINITY, Math.max(0, now - applied));
    // A node that was suspended takes its status long after it was asked.
    const takenAfter = Math.max(last.asked, last.answered - MAX_RESPONSE_TRANSIT_MS);
    const before = [...this.#reports.values()].flat().filter(({ answered }) => answered <= takenAfter);
    return Math.max(0, chosen - applied, ...before.map(({ status }) => (status.groups[group]?.chosen ?? 0) - applied));
  }
}
