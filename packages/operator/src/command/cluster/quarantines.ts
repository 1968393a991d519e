import type { QuarantinedBatch } from '@synod/core';
import type { GroupView } from './cluster-view.js';

/** A quarantined batch, which some nodes do not execute. */
export interface QuarantineView extends QuarantinedBatch {
  readonly group: string;
  /** The nodes that have quarantined the batch. */
  readonly nodes: readonly string[];
}

/** Merges the quarantines that the nodes report, ordered by group and then by slot. */
export const quarantinesOf = (groups: readonly GroupView[]): readonly QuarantineView[] =>
  groups.flatMap(({ name, told }) => {
    const bySlot = new Map<number, QuarantineView>();
    for (const [node, { quarantined }] of told) {
      if (quarantined === undefined) continue;
      const before = bySlot.get(quarantined.slot);
      const { nodes = [], executedBy = [] } = before ?? {};
      const executed = [...new Set([...executedBy, ...quarantined.executedBy])];
      bySlot.set(quarantined.slot, { ...quarantined, ...before, group: name, nodes: [...nodes, node], executedBy: executed });
    }
    return [...bySlot.values()].sort((a, b) => a.slot - b.slot);
  });
