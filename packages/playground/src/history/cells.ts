import type { CellView } from './cell-view.js';

/** Max number of cells retained per node. Only the newest are kept, since a log has thousands. */
const MAX_CELLS = 200;

/** Returns the position of a cell: a slot's number, or 3 for the instance `b.3`, the third of its owner. */
const positionOf = (at: string): number => Number(/^(?:\w+\.)?(\d+)$/.exec(at)?.[1]);

/** True if the cell named `one` sorts after the cell named `other`. Cells that are keys have no position. */
export const isLaterCell = (one: string, other: string): boolean =>
  positionOf(one) === positionOf(other) ? one > other : positionOf(one) > positionOf(other);

/** Returns the cells with the changes applied, in slot order. Cells that are keys stay in insertion order. */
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
