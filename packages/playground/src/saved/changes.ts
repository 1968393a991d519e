import type { CellView } from '../history/cell-view.js';
import { withCells } from '../history/cells.js';
import type { NodeView } from '../history/picture.js';
import { UNSEEN } from '../history/unseen.js';
import type { ViewChange } from './format.js';

type TimedView = { readonly at: number; readonly view: NodeView };

const isLike = (one: unknown, other: unknown): boolean => one === other || JSON.stringify(one) === JSON.stringify(other);

/** Delta-encodes a node's views: returns how each differs from the previous one. `keeps` selects the cells to include. */
export const changesOf = (views: readonly TimedView[], keeps: (cell: string) => boolean): readonly ViewChange[] => {
  let last: NodeView | undefined;
  return views.flatMap(({ at, view }) => {
    const before = last;
    last = view;
    const { node, cells, ...rest } = view;
    const changed = Object.entries(rest).filter(([part, value]) => !isLike(value, before?.[part as keyof NodeView]));
    const known = new Map(before?.cells.map((cell) => [cell.at, cell]));
    const newer = cells.filter((cell) => keeps(cell.at) && known.get(cell.at) !== cell && !isLike(known.get(cell.at), cell));
    const there = new Set(cells.map((cell) => cell.at));
    const gone = [...known.keys()].filter((cell) => keeps(cell) && !there.has(cell));
    if (before !== undefined && changed.length + newer.length + gone.length === 0) return [];
    // JSON has no `undefined`, so use `null`.
    const told = Object.fromEntries(changed.map(([part, value]) => [part, value ?? null]));
    return { at, node, ...told, ...(newer.length > 0 && { cells: newer }), ...(gone.length > 0 && { gone }) };
  });
};

/** Decodes the output of `changesOf` into full views. */
export const viewsOf = (changes: readonly ViewChange[]): readonly TimedView[] => {
  const last = new Map<string, NodeView>();
  return changes.map(({ at, cells = [], gone = [], ...change }) => {
    const before = last.get(change.node) ?? { ...UNSEEN, node: change.node };
    const told = Object.fromEntries(Object.entries(change).map(([part, value]) => [part, value ?? undefined]));
    const view = { ...before, ...told, cells: next(before.cells, cells, gone) };
    last.set(change.node, view);
    return { at, view };
  });
};

const next = (before: readonly CellView[], cells: readonly CellView[], gone: readonly string[]): readonly CellView[] => {
  if (cells.length + gone.length === 0) return before;
  const left = gone.length === 0 ? before : before.filter(({ at }) => !gone.includes(at));
  return withCells(
    left,
    cells.map((cell) => ({ at: cell.at, change: () => cell })),
  );
};
