import type { CellView, Vote } from '../history/cell-view.js';
import type { NodeView } from '../history/picture.js';
import type { LinkState } from '../page/links.js';
import type { ActiveFaults } from './faults.js';
import type { ViewChange } from './format.js';
import type { Named } from './named.js';

/** Number of cells that fit on a card. */
const ROWS = 4;

/** A vote in a cell that the violation mentions. */
export interface Cast {
  readonly at: number;
  readonly node: string;
  readonly cell: string;
  readonly vote: Vote;
}

export const votesIn = (views: readonly ViewChange[], { cells: named }: Named): readonly Cast[] =>
  views.flatMap(({ at, node, cells = [] }) =>
    cells.flatMap(({ at: cell, vote }) => (vote !== undefined && named.has(cell) ? [{ at, node, cell, vote }] : [])),
  );

/**
 * Restricts each node's view to the cells that the violation mentions plus the newest others, and adds the votes that the node has since
 * lost.
 */
export const withNamed = (views: readonly NodeView[], time: number, { cells }: Named, votes: readonly Cast[]): readonly NodeView[] =>
  views.map((view) => {
    const known = view.cells.filter(({ at }) => cells.has(at));
    const forgotten = [...cells].flatMap((at) => {
      if (known.some((cell) => cell.at === at && cell.vote !== undefined)) return [];
      const vote = votes.findLast((cast) => cast.at <= time && cast.node === view.node && cast.cell === at)?.vote;
      return vote === undefined ? [] : [{ ...known.find((cell) => cell.at === at), at, vote, isForgotten: true }];
    });
    const named: readonly CellView[] = [...known.filter(({ at }) => !forgotten.some((cell) => cell.at === at)), ...forgotten].slice(-ROWS);
    const others = view.cells.filter(({ at }) => !cells.has(at)).slice(named.length - ROWS || view.cells.length);
    return { ...view, cells: [...named, ...others].sort((a, b) => Number(a.at) - Number(b.at)) };
  });

/** Converts the active faults to the link states that the diagram takes. */
export const linksOf = ({ cuts, worse }: ActiveFaults): ReadonlyMap<string, LinkState> =>
  new Map([...cuts, ...worse].map((way) => [way, { isCut: cuts.has(way), slower: 0, losses: 0, isWorse: worse.has(way) }]));
