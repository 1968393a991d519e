import type { CellView, Vote } from '../history/cell-view.js';
import { CARD } from './geometry.js';
import { truncate } from './truncate.js';
import { painted } from './value-colors.js';

/** Height in SVG units of one row on a node's card, which shows one slot or key. */
export const ROW = 21;
const MAX_VALUE_CHARACTERS = 12;
/** Width of a row in characters, shared by the cell's name, its value and its annotation. */
const ROW_CHARACTERS = 20;
/** An annotation may always be as long as `1.e fast`, even if the row must then be scaled down. */
const MIN_ANNOTATION_CHARACTERS = 8;

interface Props {
  readonly cell: CellView;
  /** The baseline of the row's text, relative to the card. */
  readonly y: number;
  readonly isFramed: boolean;
  readonly isClash: boolean;
  readonly isAbout: boolean;
  readonly colourOf: (text: string | undefined) => string | undefined;
}

/**
 * Returns the symbol for a cell's state: `◆` executed, `●` known to be chosen, `■` voted for and durable, `□` voted for and not yet
 * durable, `≈` executed speculatively, `↶` rolled back, `✗` vote lost. They differ in shape, so they do not rely on color.
 */
export const signOf = (cell: CellView): string => {
  const { vote, chosen, isExecuted, takenBack, isForgotten } = cell;
  if (isForgotten) return '✗';
  // A single-decree value is not a command, so it is not shown as executed.
  if (isExecuted && !isOnly(cell)) return chosen === undefined ? '≈' : '◆';
  if (vote === undefined && takenBack !== undefined) return '↶';
  return chosen !== undefined ? '●' : vote?.durable ? '■' : '□';
};

/** Returns the node's vote if it is for another value than the one that the node knows to be chosen. */
export const dissentOf = ({ vote, chosen }: CellView): Vote | undefined =>
  chosen !== undefined && vote?.text !== chosen ? vote : undefined;

const annotationOf = (cell: CellView): string => {
  const { vote, note, takenBack } = cell;
  if (vote !== undefined && takenBack !== undefined) return `↶ ${truncate(takenBack, MAX_VALUE_CHARACTERS)}`;
  return note ?? (vote === undefined || dissentOf(cell) ? '' : ballotLabel(vote));
};

/**
 * Formats a ballot for display. A negative `step` marks a Fast Paxos round that is open to all proposers, and is shown as "fast", because
 * the number would read like a subtraction.
 */
export const ballotLabel = ({ ballot, step = 0 }: Pick<Vote, 'ballot' | 'step'>): string =>
  step < 0 ? `${ballot.slice(0, -`${step}`.length)} fast` : ballot;

/** The name of a single-decree protocol's only cell (row on a node's card). As it is alone, it is drawn large. */
const ONLY = 'value';
/** True if this is the only cell of a single-decree protocol. */
export const isOnly = ({ at }: CellView): boolean => at === ONLY;

/** One row of a node's card: its state for a slot or key. A single-decree value is drawn large, with the vote that it replaced below it. */
export const CellRow = ({ cell, y, isFramed, isClash, isAbout, colourOf }: Props) => {
  const { at, vote, former } = cell;
  const text = truncate(cell.chosen ?? vote?.text ?? cell.takenBack ?? '', MAX_VALUE_CHARACTERS);
  const colour = colourOf(cell.chosen ?? vote?.text);
  const isLarge = isOnly(cell);
  const name = isLarge ? '' : `${at} `;
  const [top, height] = isLarge ? [y - 13, 33] : [y - 16, ROW];
  const classes = ['cell', isLarge && 'only', isFramed && 'chosen', isClash && 'clash', isAbout && 'about'];
  const dissent = dissentOf(cell);
  const isReplaced = dissent === undefined && former !== undefined && vote !== undefined && cell.note === undefined;
  /** The node's previous vote, shown on the same line as the current one: its value, or its ballot if the value is unchanged. */
  const replaced = isReplaced && !isLarge ? (former.text === vote.text ? ballotLabel(former) : former.text) : '';
  const fits = name.length + text.length + replaced.length + annotationOf(cell).length < ROW_CHARACTERS - 4;
  return (
    <g class={classes.filter(Boolean).join(' ')} style={painted(colour)}>
      {isFramed && <rect x={6} y={top} width={CARD.width - 12} height={height} rx={5} />}
      {!isFramed && colour !== undefined && <rect class="vote" x={5} y={top + 3} width={5} height={height - 6} rx={2} />}
      <text x={14} y={isLarge ? y + 11 : y}>
        {signOf(cell)} {name}
        {text}
        {replaced !== '' && fits && <tspan class="ballot replaced"> {replaced}</tspan>}
        <tspan class="ballot">
          {' '}
          {truncate(annotationOf(cell), Math.max(MIN_ANNOTATION_CHARACTERS, ROW_CHARACTERS - name.length - text.length))}
        </tspan>
        {isClash && ' ≠'}
      </text>
      {dissent !== undefined && isLarge && (
        <text class="ballot" x={14} y={y + 35}>
          voted {truncate(dissent.text, MAX_VALUE_CHARACTERS)} {ballotLabel(dissent)}
        </text>
      )}
      {isReplaced && isLarge && (
        <text class="ballot replaced" x={34} y={y + 35}>
          {truncate(former.text, MAX_VALUE_CHARACTERS)} {ballotLabel(former)}
        </text>
      )}
    </g>
  );
};
