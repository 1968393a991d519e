import type { QuarantinedBatch } from '@synod/core';
import type { GroupView } from './cluster-view.js';

/** A batch of commands that some nodes have quarantined: they do not execute it, because it crashed or hung them, or threw. */
export interface QuarantineView extends QuarantinedBatch {
  readonly group: string;
  /** The nodes that have stopped executing the log at this batch. */
  readonly nodes: readonly string[];
}

/**
 * Returns the batches that nodes have quarantined (stopped executing the log at), merged across nodes, and ordered by group and then by
 * slot.
 */
export const quarantinesOf = (groups: readonly GroupView[]): readonly QuarantineView[] =>
  groups.flatMap(({ name, reports }) => {
    const bySlot = new Map<number, QuarantineView>();
    for (const [node, { quarantined }] of reports) {
      if (quarantined === undefined) continue;
      const before = bySlot.get(quarantined.slot);
      const { nodes = [], executedBy = [] } = before ?? {};
      const executed = [...new Set([...executedBy, ...quarantined.executedBy])];
      bySlot.set(quarantined.slot, { ...quarantined, ...before, group: name, nodes: [...nodes, node], executedBy: executed });
    }
    return [...bySlot.values()].sort((a, b) => a.slot - b.slot);
  });
