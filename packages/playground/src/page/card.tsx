import type { ComponentChildren } from 'preact';
import { onEnter } from './on-enter.js';
import { CARD, type Point } from './places.js';

interface Props {
  readonly name: string;
  /** The node's state, shown next to its name. */
  readonly state: string;
  /** CSS classes in addition to `node`. */
  readonly looks: readonly (string | false)[];
  readonly place: Point;
  readonly choose: () => void;
  /** The card's lines, as SVG text positioned relative to its top left corner. */
  readonly children: ComponentChildren;
}

/** The card that represents a node in a diagram, for any kind of content. */
export const Card = ({ name, state, looks, place, choose, children }: Props) => (
  // biome-ignore lint/a11y/useSemanticElements: a button of HTML cannot stand in a picture.
  <g
    class={['node', ...looks].filter(Boolean).join(' ')}
    transform={`translate(${place.x - CARD.width / 2} ${place.y - CARD.height / 2})`}
    role="button"
    tabindex={0}
    aria-label={`node ${name}: ${state}`}
    onClick={choose}
    onKeyDown={onEnter(choose)}
  >
    <rect width={CARD.width} height={CARD.height} rx={12} />
    <text x={14} y={26}>
      <tspan class="name">{name}</tspan>
      <tspan class="state" dx={8}>
        {state}
      </tspan>
    </text>
    {children}
  </g>
);
