import { MAX_CELLS } from '../history/cell-ordering.js';
import type { CellView, Vote } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { LinkState } from '../page/link-state.js';
import type { ViewChange } from './format.js';
import type { ActiveFaults } from './recorded-faults.js';
import type { MentionedEntities } from './relevant-lines.js';

/** Number of rows (slots or keys) that fit on a node's card in the diagram. */
const ROWS = 4;

/** A node's vote for a slot or key that the recording's invariant violation mentions. */
export interface CastVote {
  readonly at: number;
  readonly node: string;
  readonly cell: string;
  readonly vote: Vote;
}

export const votesIn = (views: readonly ViewChange[], { cells: named }: MentionedEntities): readonly CastVote[] =>
  views.flatMap(({ at, node, cells = [] }) =>
    cells.flatMap(({ at: cell, vote }) => (vote !== undefined && named.has(cell) ? [{ at, node, cell, vote }] : [])),
  );

/**
 * Selects the rows of each node's card: first the slots or keys that the recording's invariant violation mentions, then the newest others.
 * If the node has lost its vote for a mentioned slot or key, that vote is still shown, marked as lost.
 */
export const withNamed = (
  views: readonly NodeView[],
  time: number,
  { cells }: MentionedEntities,
  votes: readonly CastVote[],
): readonly NodeView[] =>
  views.map((view) => {
    const mentioned = view.cells.filter(({ at }) => cells.has(at));
    const forgotten = [...cells].flatMap((at) => {
      if (mentioned.some((cell) => cell.at === at && cell.vote !== undefined)) return [];
      // A view retains only the newest slots, so the absence of an old one is no loss.
      if (Number(view.cells.at(-1)?.at) - Number(at) >= MAX_CELLS) return [];
      const vote = votes.findLast((cast) => cast.at <= time && cast.node === view.node && cast.cell === at)?.vote;
      return vote === undefined ? [] : [{ ...mentioned.find((cell) => cell.at === at), at, vote, isForgotten: true }];
    });
    const named: readonly CellView[] = [...mentioned.filter(({ at }) => !forgotten.some((cell) => cell.at === at)), ...forgotten].slice(
      -ROWS,
    );
    const others = view.cells.filter(({ at }) => !cells.has(at)).slice(named.length - ROWS || view.cells.length);
    return { ...view, cells: [...named, ...others].sort((a, b) => Number(a.at) - Number(b.at)) };
  });

export const linksOf = ({ cuts, worse }: ActiveFaults): ReadonlyMap<string, LinkState> =>
  new Map([...cuts, ...worse].map((link) => [link, { isCut: cuts.has(link), slower: 0, losses: 0, isWorse: worse.has(link) }]));
