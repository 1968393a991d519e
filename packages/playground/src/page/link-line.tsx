import type { LabeledItem } from './labels.js';
import { describeLink, type LinkState, linkKey } from './links.js';
import { onEnter } from './on-enter.js';
import { onTheWay, type Point } from './places.js';

interface Props {
  readonly ends: readonly [one: string, other: string];
  readonly places: ReadonlyMap<string, Point>;
  /** The faulty link directions, keyed by `linkKey`. */
  readonly links: ReadonlyMap<string, LinkState>;
  readonly isChosen: boolean;
  readonly choose: () => void;
}

/** The position of a direction's label as a fraction of its path, if the two directions have different labels. It keeps them apart. */
const APART = 0.3;

/** Returns the fault labels on the link between two nodes. Equal labels of the two directions are merged. */
export const wordsOn = (ends: Props['ends'], { places, links }: Pick<Props, 'places' | 'links'>): readonly LabeledItem[] => {
  const [one, other] = ends;
  const said = [ends, [other, one] as const].flatMap(([from, to]) => {
    const state = links.get(linkKey(from, to));
    const on = (part: number): Point => onTheWay(places.get(from) as Point, places.get(to) as Point, part);
    return state === undefined ? [] : [{ id: linkKey(from, to), text: describeLink(state), on }];
  });
  const [first, second] = said;
  if (first === undefined || second === undefined || first.text !== second.text)
    return said.map(({ id, text, on }) => ({ id, text, at: on(second === undefined ? 0.5 : APART) }));
  const [there, back] = [first.on(0.5), second.on(0.5)];
  return [{ id: first.id, text: first.text, at: { x: (there.x + back.x) / 2, y: (there.y + back.y) / 2 } }];
};

/** The line between two nodes. Each faulty direction is drawn as a separate, labeled arrow. */
export const LinkLine = ({ ends, places, links, isChosen, choose }: Props) => {
  const [one, other] = ends;
  const [a, b] = [places.get(one) as Point, places.get(other) as Point];
  const ways = [ends, [other, one] as const].flatMap(([from, to]) => {
    const state = links.get(linkKey(from, to));
    return state === undefined ? [] : [{ from, to, state, words: describeLink(state) }];
  });
  const wrong = ways.map(({ from, to, words }) => `; from ${from} to ${to} ${words}`).join('');
  return (
    // biome-ignore lint/a11y/useSemanticElements: a button of HTML cannot stand in a picture.
    <g
      class={isChosen ? 'link selected' : 'link'}
      role="button"
      tabindex={0}
      aria-label={`link between ${one} and ${other}${wrong}`}
      onClick={choose}
      onKeyDown={onEnter(choose)}
    >
      <title>{`the link between ${one} and ${other}${wrong}`}</title>
      <line class="reach" x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
      {ways.length < 2 && <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />}
      {ways.map(({ from, to, state }) => {
        const [start, end] = [places.get(from) as Point, places.get(to) as Point];
        const [leaves, arrives] = [0, 1].map((part) => onTheWay(start, end, part)) as [Point, Point];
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
