import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { CARD, type Point } from './geometry.js';
import { svgButton } from './svg-button.js';
import { truncate } from './truncate.js';
import { useWindowEvent } from './use-window-event.js';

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

/** The x coordinate, relative to the card, at which its lines end. */
const TEXT_END = CARD.width - 10;
const MAX_NAME_CHARACTERS = 14;
const MAX_STATE_CHARACTERS = 24;

/** Scales down each line that is wider than its card. Only the browser knows the widths, which depend on the font and the screen. */
const fitLines = (card: SVGGElement | null): void => {
  const lines = [...(card?.querySelectorAll('text') ?? [])].map((line) => ({ line, box: line.getBBox() }));
  for (const { line, box } of lines) {
    const scale = (TEXT_END - box.x) / box.width;
    line.style.scale = scale < 1 ? String(scale) : '';
  }
};

export const Card = ({ name, state, label = state, classes, place: center, choose, children }: Props) => {
  const card = useRef<SVGGElement>(null);
  useLayoutEffect(() => fitLines(card.current));
  useWindowEvent('resize', () => fitLines(card.current));
  return (
    <g
      ref={card}
      class={['node', ...classes].filter(Boolean).join(' ')}
      transform={`translate(${center.x - CARD.width / 2} ${center.y - CARD.height / 2})`}
      {...svgButton(`node ${name}: ${label}`, choose)}
    >
      <rect width={CARD.width} height={CARD.height} rx={12} />
      <text x={14} y={26}>
        <tspan class="name">{shortName(name)}</tspan>
        <tspan class="state" dx={8}>
          {truncate(state, MAX_STATE_CHARACTERS)}
        </tspan>
      </text>
      {children}
    </g>
  );
};

/** Keeps the end of a long name, where the names of a cluster's nodes usually differ. */
const shortName = (name: string): string => (name.length > MAX_NAME_CHARACTERS ? `…${name.slice(1 - MAX_NAME_CHARACTERS)}` : name);
