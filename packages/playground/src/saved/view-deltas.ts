import { withCells } from '../history/cell-ordering.js';
import type { CellView } from '../history/cell-view.js';
import { UNSEEN } from '../history/initial-node-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { ViewChange } from './format.js';

type TimedView = { readonly at: number; readonly view: NodeView };

const isEqual = (one: unknown, other: unknown): boolean => one === other || JSON.stringify(one) === JSON.stringify(other);

/**
 * Delta-encodes a node's displayed states: returns how each differs from the previous one. `includesCell` selects the slots or keys to
 * include.
 */
export const changesOf = (views: readonly TimedView[], includesCell: (cell: string) => boolean): readonly ViewChange[] => {
  let last: NodeView | undefined;
  return views.flatMap(({ at, view }) => {
    const before = last;
    last = view;
    const { node, cells, ...rest } = view;
    const changed = Object.entries(rest).filter(([field, value]) => !isEqual(value, before?.[field as keyof NodeView]));
    const previousCells = new Map(before?.cells.map((cell) => [cell.at, cell]));
    const changedCells = cells.filter(
      (cell) => includesCell(cell.at) && previousCells.get(cell.at) !== cell && !isEqual(previousCells.get(cell.at), cell),
    );
    const currentNames = new Set(cells.map((cell) => cell.at));
    const gone = [...previousCells.keys()].filter((cell) => includesCell(cell) && !currentNames.has(cell));
    if (before !== undefined && changed.length + changedCells.length + gone.length === 0) return [];
    // Store a field that became `undefined` as `null`, because JSON would omit it and the change would be lost.
    const fields = Object.fromEntries(changed.map(([field, value]) => [field, value ?? null]));
    return { at, node, ...fields, ...(changedCells.length > 0 && { cells: changedCells }), ...(gone.length > 0 && { gone }) };
  });
};

/** Rebuilds the nodes' full displayed states from the deltas that `changesOf` produced for a saved recording. */
export const viewsOf = (changes: readonly ViewChange[]): readonly TimedView[] => {
  const last = new Map<string, NodeView>();
  return changes.map(({ at, cells = [], gone = [], ...change }) => {
    const before = last.get(change.node) ?? { ...UNSEEN, node: change.node };
    const fields = Object.fromEntries(Object.entries(change).map(([field, value]) => [field, value ?? undefined]));
    const view = { ...before, ...fields, cells: applyCellChanges(before.cells, cells, gone) };
    last.set(change.node, view);
    return { at, view };
  });
};

const applyCellChanges = (before: readonly CellView[], cells: readonly CellView[], gone: readonly string[]): readonly CellView[] => {
  if (cells.length + gone.length === 0) return before;
  const remaining = gone.length === 0 ? before : before.filter(({ at }) => !gone.includes(at));
  return withCells(
    remaining,
    cells.map((cell) => ({ at: cell.at, change: () => cell })),
  );
};
