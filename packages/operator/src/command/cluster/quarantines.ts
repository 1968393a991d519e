import type { SeenGroup } from './view.js';

/** A batch that some nodes do not execute. */
export interface SeenQuarantine {
  readonly group: string;
  readonly slot: number;
  readonly commands: string;
  /** The nodes that have quarantined it. */
  readonly nodes: readonly string[];
  readonly executedBy: readonly string[];
}

/** By group, and within a group by slot. */
export const quarantinesOf = (groups: readonly SeenGroup[]): readonly SeenQuarantine[] =>
  groups.flatMap(({ name, told }) => {
    const bySlot = new Map<number, SeenQuarantine>();
    for (const [node, { quarantined }] of told) {
      if (quarantined === undefined) continue;
      const { nodes = [], executedBy = [] } = bySlot.get(quarantined.slot) ?? {};
      const executed = [...new Set([...executedBy, ...quarantined.executedBy])];
      bySlot.set(quarantined.slot, { ...quarantined, group: name, nodes: [...nodes, node], executedBy: executed });
    }
    return [...bySlot.values()].sort((a, b) => a.slot - b.slot);
  });
