import type { ClusterView, GroupView } from '../../../operator/src/command/cluster/cluster-view.js';
import type { StatusMessage } from './news.js';

/**
 * Computes each node's replication lag. Nodes report at different times, and many entries are chosen in between, so each node is compared
 * only with reports that arrived before it was asked.
 */
export class Progress {
  /** The last two reports of each node. */
  readonly #told = new Map<string, readonly StatusMessage[]>();

  /** Nodes that have stopped responding. */
  readonly #silent = new Set<string>();

  hear(news: StatusMessage): void {
    this.#silent.delete(news.node);
    this.#told.set(news.node, [...(this.#told.get(news.node) ?? []).slice(-1), news]);
  }

  /** Marks a node as unresponsive. Its position stays fixed while the others advance. */
  miss(node: string): void {
    this.#silent.add(node);
  }

  /** Returns the view with each node's lag replaced by its lower bound. */
  correct(clusterView: ClusterView): ClusterView {
    // The leader still reports the progress of nodes that have been removed.
    const isMember = (node: string): boolean => clusterView.nodes.some(({ name }) => name === node);
    const groups = clusterView.groups.map((group) => {
      const nodes = new Set([...group.behind.keys(), ...this.#silent]);
      const behind = [...nodes].flatMap((node): [string, number][] => {
        const entries = isMember(node) ? (this.#behind(node, group) ?? group.behind.get(node)) : undefined;
        return entries === undefined ? [] : [[node, entries]];
      });
      return { ...group, behind: new Map(behind) };
    });
    return { ...clusterView, groups };
  }

  /** Returns a node's lag in entries, or undefined if the node has not reported its progress. */
  #behind(node: string, { name: group, chosen: now = 0, behind }: GroupView): number | undefined {
    const last = this.#told.get(node)?.at(-1);
    const { chosen = 0, applied } = last?.status.groups[group] ?? {};
    if (last === undefined || applied === undefined) return undefined;
    // The leader may have a more recent report from the node than this page has.
    if (this.#silent.has(node)) return Math.min(behind.get(node) ?? Number.POSITIVE_INFINITY, Math.max(0, now - applied));
    const before = [...this.#told.values()].flat().filter(({ answered }) => answered <= last.asked);
    return Math.max(0, chosen - applied, ...before.map(({ status }) => (status.groups[group]?.chosen ?? 0) - applied));
  }
}
