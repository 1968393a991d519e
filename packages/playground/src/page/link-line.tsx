import { type Point, pointOnPath } from './geometry.js';
import type { LabeledItem } from './label-layout.js';
import { describeLink, type LinkState, linkKey } from './link-state.js';
import { svgButton } from './svg-button.js';

interface Props {
  readonly ends: readonly [one: string, other: string];
  readonly places: ReadonlyMap<string, Point>;
  /** The faulty link directions, keyed by `linkKey`. */
  readonly links: ReadonlyMap<string, LinkState>;
  readonly isChosen: boolean;
  readonly choose: () => void;
}

/**
 * Where a fault label is drawn, as a fraction of the path from the sender, if the two directions of a link have different labels. Placing
 * them off-center keeps them apart.
 */
const LABEL_FRACTION = 0.3;

/**
 * Returns the labels that describe the faults of the link between two nodes: one per faulty direction, or a single one if both directions
 * have the same text.
 */
export const wordsOn = (ends: Props['ends'], { places, links }: Pick<Props, 'places' | 'links'>): readonly LabeledItem[] => {
  const [one, other] = ends;
  const labels = [ends, [other, one] as const].flatMap(([from, to]) => {
    const state = links.get(linkKey(from, to));
    const on = (fraction: number): Point => pointOnPath(places.get(from) as Point, places.get(to) as Point, fraction);
    return state === undefined ? [] : [{ id: linkKey(from, to), text: describeLink(state), on }];
  });
  const [first, second] = labels;
  if (first === undefined || second === undefined || first.text !== second.text)
    return labels.map(({ id, text, on }) => ({ id, text, at: on(second === undefined ? 0.5 : LABEL_FRACTION) }));
  const [there, back] = [first.on(0.5), second.on(0.5)];
  return [{ id: first.id, text: first.text, at: { x: (there.x + back.x) / 2, y: (there.y + back.y) / 2 } }];
};

/** The line between two nodes. Each faulty direction is drawn as a separate, labeled arrow. */
export const LinkLine = ({ ends, places, links, isChosen, choose }: Props) => {
  const [one, other] = ends;
  const [a, b] = [places.get(one) as Point, places.get(other) as Point];
  const faultyDirections = [ends, [other, one] as const].flatMap(([from, to]) => {
    const state = links.get(linkKey(from, to));
    return state === undefined ? [] : [{ from, to, state, words: describeLink(state) }];
  });
  const faultText = faultyDirections.map(({ from, to, words }) => `; from ${from} to ${to} ${words}`).join('');
  return (
    <g class={isChosen ? 'link selected' : 'link'} {...svgButton(`link between ${one} and ${other}${faultText}`, choose)}>
      <title>{`the link between ${one} and ${other}${faultText}`}</title>
      <line class="reach" x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {faultyDirections.length < 2 && <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />}
      {faultyDirections.map(({ from, to, state }) => {
        const [start, end] = [places.get(from) as Point, places.get(to) as Point];
        const [leaves, arrives] = [0, 1].map((fraction) => pointOnPath(start, end, fraction)) as [Point, Point];
        return (
          <g key={from} class={state.isCut ? 'cut' : state.losses > 0 ? 'lossy' : 'slow'}>
            <line x1={leaves.x} y1={leaves.y} x2={arrives.x} y2={arrives.y} marker-end="url(#arrow)" />
          </g>
        );
      })}
      {wordsOn(ends, { places, links }).map(({ id, at: { x, y }, text }) => (
        <text key={id} x={x} y={y + 5}>
          {text}
        </text>
      ))}
    </g>
  );
};

/** The SVG arrowhead markers of faulty links and of messages, for the diagram's `defs`. */
export const ArrowHeads = () =>
  ['arrow', 'head'].map((id) => (
    <marker
      key={id}
      id={id}
      viewBox="0 0 8 8"
      refX="7"
      refY="4"
      markerWidth="9"
      markerHeight="9"
      markerUnits="userSpaceOnUse"
      orient="auto"
    >
      <path d="M0 0L8 4L0 8z" />
    </marker>
  ));
