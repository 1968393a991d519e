import type { CellView, Vote } from '../history/picture.js';
import { CARD } from './places.js';
import { short } from './short.js';
import { painted } from './values.js';

export const ROW = 21;
const MOST_LETTERS = 12;
/** In letters, for the name of a cell, its text and what stands beside it. */
const ROOM = 20;

interface Props {
  readonly cell: CellView;
  /** Of its letters, in the card. */
  readonly y: number;
  readonly isFramed: boolean;
  readonly isClash: boolean;
  readonly isAbout: boolean;
  readonly colourOf: (text: string | undefined) => string | undefined;
}

/**
 * `◆` executed, `●` known to be chosen, `■` voted for and on disk, `□` voted for and not on disk yet; `≈` executed
 * before it is chosen, `↶` taken back. Shapes, not colours, tell them apart.
 */
export const signOf = (cell: CellView): string => {
  const { vote, chosen, isExecuted, takenBack, isForgotten } = cell;
  if (isForgotten) return '✗';
  // An only value is no command, so nothing is executed.
  if (isExecuted && !isOnly(cell)) return chosen === undefined ? '≈' : '◆';
  if (vote === undefined && takenBack !== undefined) return '↶';
  return chosen !== undefined ? '●' : vote?.durable ? '■' : '□';
};

const besides = ({ vote, note, takenBack }: CellView): string => {
  if (vote !== undefined && takenBack !== undefined) return `↶ ${short(takenBack, MOST_LETTERS)}`;
  return note ?? (vote === undefined ? '' : tellBallot(vote));
};

/** Steps before the leader's own are open to all: as a number, the name would read like a subtraction. */
export const tellBallot = ({ ballot, step = 0 }: Pick<Vote, 'ballot' | 'step'>): string =>
  step < 0 ? `${ballot.slice(0, -`${step}`.length)} fast` : ballot;

/** What a protocol calls its cell that decides one value alone: there is room to write it large. */
const ONLY = 'value';
export const isOnly = ({ at }: CellView): boolean => at === ONLY;

/** What a node knows of a slot or a key, as one line; of an only value as a large one, and below it the vote that it replaced. */
export const CellRow = ({ cell, y, isFramed, isClash, isAbout, colourOf }: Props) => {
  const { at, vote, former } = cell;
  const text = short(cell.chosen ?? vote?.text ?? cell.takenBack ?? '', MOST_LETTERS);
  const colour = colourOf(cell.chosen ?? vote?.text);
  const isLarge = isOnly(cell);
  const name = isLarge ? '' : `${at} `;
  const [top, height] = isLarge ? [y - 13, 33] : [y - 16, ROW];
  const looks = ['cell', isLarge && 'only', isFramed && 'chosen', isClash && 'clash', isAbout && 'about'];
  const isReplaced = former !== undefined && vote !== undefined && cell.note === undefined;
  /** What was replaced, in one line with what has replaced it. */
  const replaced = isReplaced && !isLarge ? (former.text === vote.text ? tellBallot(former) : former.text) : '';
  const hasRoom = name.length + text.length + replaced.length + besides(cell).length < ROOM - 4;
  return (
    <g class={looks.filter(Boolean).join(' ')} style={painted(colour)}>
      {isFramed && <rect x={6} y={top} width={CARD.width - 12} height={height} rx={5} />}
      {!isFramed && colour !== undefined && <rect class="vote" x={5} y={top + 3} width={5} height={height - 6} rx={2} />}
      <text x={14} y={isLarge ? y + 11 : y}>
        {signOf(cell)} {name}
        {text}
        {replaced !== '' && hasRoom && <tspan class="ballot replaced"> {replaced}</tspan>}
        <tspan class="ballot"> {short(besides(cell), ROOM - name.length - text.length)}</tspan>
        {isClash && ' ≠'}
      </text>
      {isReplaced && isLarge && (
        <text class="ballot replaced" x={34} y={y + 35}>
          {former.text} {tellBallot(former)}
        </text>
      )}
    </g>
  );
};
