import type { ComponentChildren } from 'preact';
import { CARD, type Point } from './geometry.js';
import { svgButton } from './svg-button.js';

interface Props {
  readonly name: string;
  /** A short status text, such as "leads", shown on the card next to the node's name. */
  readonly state: string;
  /** The status for screen readers. Default: `state`. */
  readonly label?: string;
  /** CSS classes in addition to `node`. */
  readonly classes: readonly (string | false)[];
  readonly place: Point;
  readonly choose: () => void;
  /** The card's lines, as SVG text positioned relative to its top left corner. */
  readonly children: ComponentChildren;
}

export const Card = ({ name, state, label = state, classes, place: center, choose, children }: Props) => (
  <g
    class={['node', ...classes].filter(Boolean).join(' ')}
    transform={`translate(${center.x - CARD.width / 2} ${center.y - CARD.height / 2})`}
    {...svgButton(`node ${name}: ${label}`, choose)}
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
