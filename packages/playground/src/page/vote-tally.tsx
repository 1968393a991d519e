import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import { painted, type ValueColors } from './value-colors.js';

interface Props {
  readonly nodes: readonly NodeView[];
  /** The size of a fast quorum. */
  readonly needed: number;
  readonly values: ValueColors;
}

/**
 * Returns the number of votes per value in the last slot that had a fast round, in which each node votes for the first value that reaches
 * it.
 */
export const talliesIn = (nodes: readonly NodeView[]): readonly (readonly [text: string, votes: number])[] => {
  const fastCells = nodes.flatMap(({ cells }) => cells.filter(({ vote, former }) => isFastVote(vote) || isFastVote(former)));
  const at = fastCells.reduce((last, cell) => Math.max(last, Number(cell.at)), -1);
  const counts = new Map<string, number>();
  for (const { vote, former } of fastCells.filter((cell) => Number(cell.at) === at)) {
    const text = (isFastVote(vote) ? vote : former)?.text ?? '';
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return [...counts].sort(([, one], [, other]) => other - one);
};

const isFastVote = (vote: CellView['vote']): boolean => (vote?.step ?? 0) < 0;

/** Shows the vote count per value in a fast round. */
export const Tally = ({ nodes, needed, values }: Props) => (
  <span class="tally" role="status">
    {talliesIn(nodes).map(([text, votes]) => (
      <span key={text} style={painted(values.colorOf(text))}>
        {text} <i aria-hidden="true">{'▮'.repeat(votes)}</i> {votes}
      </span>
    ))}
    <span>{needed} votes are needed</span>
  </span>
);
