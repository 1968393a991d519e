import type { NodeView } from '../history/node-view-builder.js';

/** Number of columns in the log table. More would not fit a phone. */
const VISIBLE_SLOTS = 5;

/** Returns the consecutive slots to draw, including the newest one on any node. Returns none if no cell is a numbered slot. */
export const visibleSlots = (nodes: readonly Pick<NodeView, 'cells'>[]): readonly string[] => {
  const slots = nodes.flatMap(({ cells }) => cells.filter(({ at }) => /^\d+$/.test(at)).map(({ at }) => Number(at)));
  if (slots.length === 0) return [];
  const first = Math.max(0, Math.max(...slots) + 1 - VISIBLE_SLOTS);
  return Array.from({ length: VISIBLE_SLOTS }, (_, i) => String(first + i));
};
