import type { CellView } from './cell-view.js';

/** Max number of cells (displayed slots or keys) retained per node. Only the newest are kept, since a log has thousands. */
export const MAX_CELLS = 200;

/**
 * Returns the number by which a displayed cell is sorted: the slot number, or 3 for the Egalitarian Paxos instance `b.3`. Returns NaN for a
 * key.
 */
const positionOf = (at: string): number => Number(/^(?:\w+\.)?(\d+)$/.exec(at)?.[1]);

/** True if the slot or instance named `one` is displayed after the one named `other`. Keys have no position to sort by. */
export const isLaterCell = (one: string, other: string): boolean =>
  positionOf(one) === positionOf(other) ? one > other : positionOf(one) > positionOf(other);

/**
 * Returns a node's cells (its displayed state per slot or key) with the changes applied. Slots are kept in order, and keys stay in
 * insertion order.
 */
export const withCells = (
  before: readonly CellView[],
  changes: readonly { readonly at: string; readonly change: (cell: CellView) => CellView }[],
): readonly CellView[] => {
  const all = [...before];
  for (const { at, change } of changes) {
    const found = all.findLastIndex((cell) => cell.at === at);
    if (found !== -1) all[found] = change(all[found] as CellView);
    else all.splice(all.findLastIndex((cell) => !isLaterCell(cell.at, at)) + 1, 0, change({ at }));
  }
  return all.length > MAX_CELLS ? all.slice(-MAX_CELLS) : all;
};
