import type { CellView } from '../history/cell-view.js';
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

type Log = Pick<NodeView, 'cells' | 'restoredBelow'>;

/** True if the node has the slot's effect only from a snapshot. Its own vote for that slot may be for another value. */
export const isRestored = ({ cells, restoredBelow = 0 }: Log, slot: string): boolean =>
  Number(slot) < restoredBelow && !cells.some(({ at, isExecuted }) => at === slot && isExecuted);

/** Returns a node's cells, with one row for its restored snapshot in place of the slots that this covers. */
export const withSnapshotRow = ({ cells, restoredBelow }: Log): readonly CellView[] =>
  restoredBelow === undefined
    ? cells
    : [
        { at: restoredBelow === 1 ? '0' : `0–${restoredBelow - 1}`, chosen: 'snapshot', isExecuted: true },
        ...cells.filter(({ at }) => Number(at) >= restoredBelow),
      ];
