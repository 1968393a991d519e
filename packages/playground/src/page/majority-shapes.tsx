import { formatList } from './format-list.js';
import type { Point } from './geometry.js';
import { hullAround } from './hull.js';
import type { Majority } from './majorities.js';
import { painted, type ValueColors } from './value-colors.js';

interface Props {
  readonly majorities: readonly Majority[];
  readonly place: (node: string) => Point;
  readonly values: ValueColors | undefined;
}

/** Margin between the cards and the innermost outline. Each further outline adds twice as much. */
const OUTLINE_MARGIN = 4;

/** Draws each majority as an outline around its nodes. The overlap shows the node that belongs to both. */
export const MajorityShapes = ({ majorities, place, values }: Props) => (
  <>
    {majorities.map(({ does, ballot, nodes, text }, i) => (
      <path
        key={`${does} ${ballot} ${text}`}
        class={`majority ${does}`}
        style={painted(values?.colorOf(text))}
        d={hullAround(nodes.map(place), OUTLINE_MARGIN + i * OUTLINE_MARGIN * 2)}
      />
    ))}
  </>
);

/** Describes the outlined majorities and their intersection in a legend. */
export const MajorityWords = ({ majorities, shared, values }: Omit<Props, 'place'> & { readonly shared: readonly string[] }) => (
  <>
    {majorities.map(({ does, ballot, nodes, text }) => (
      <span key={`${does} ${ballot} ${text}`} class={`shape ${does}`} style={painted(values?.colorOf(text))}>
        {text === undefined
          ? `${formatList(nodes)} ${nodes.length === 1 ? 'has' : 'have'} promised ${ballot}`
          : `the ${nodes.length === 1 ? 'vote' : 'votes'} of ${formatList(nodes)} chose ${text}`}
      </span>
    ))}
    {majorities.length > 1 && (
      <b>{`${formatList(shared) || 'No node'} ${shared.length > 1 ? 'are' : 'is'} in ${majorities.length === 2 ? 'both' : 'all of them'}.`}</b>
    )}
  </>
);
