/** The size of the diagram, in SVG units. */
const WIDTH = 1000;
const HEIGHT = 660;

export interface Size {
  readonly width: number;
  readonly height: number;
  /** Scale factor for labels, used when the diagram is displayed small. Default: 1. */
  readonly text?: number;
}

/** The number of nodes that fit in a diagram of `WIDTH` by `HEIGHT`. */
const FEW = 6;
/** Diagram sizes for phones, each with the max number of nodes that it fits. A smaller diagram is scaled up more, so its text is larger. */
const ON_PHONES: readonly (readonly [nodes: number, size: Size])[] = [
  [3, { width: 540, height: 480 }],
  [4, { width: 540, height: 690 }],
  [6, { width: 590, height: 780 }],
  [8, { width: 690, height: 1040 }],
];
const ON_PHONE = 1.25;
/** The media query for phone-sized screens. */
export const NARROW = '(max-width: 700px)';

/** Returns the diagram size for a number of nodes. Few nodes get a small diagram, so that they appear large. */
export const sizeFor = (nodes: number, isNarrow: boolean): Size => {
  const small = isNarrow ? ON_PHONES.find(([most]) => nodes <= most)?.[1] : undefined;
  if (small !== undefined) return { ...small, text: ON_PHONE };
  const more = Math.max(1, nodes / FEW);
  return nodes > 4 ? { width: WIDTH * more, height: HEIGHT * more } : { width: 800, height: 520 };
};

/** The size of a node's card. */
export const CARD = { width: 196, height: 150 };

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Arranges the nodes on a circle, starting at the top, and stretches the circle to the edges of the diagram. */
export const placesOf = (nodes: readonly string[], { width, height }: Size): ReadonlyMap<string, Point> => {
  const angles = nodes.map((_, i) => (2 * Math.PI * i) / nodes.length - Math.PI / 2);
  const across = drawnOut(angles.map(Math.cos), CARD.width / 2 + EDGE, width - CARD.width / 2 - EDGE);
  const down = drawnOut(angles.map(Math.sin), CARD.height / 2 + EDGE, height - CARD.height / 2 - EDGE - (height > width ? BELOW : 0));
  return new Map(nodes.map((node, i) => [node, { x: across[i] as number, y: down[i] as number }]));
};

/** Margin between a card and the edge of the diagram. */
const EDGE = 16;
/** Extra bottom margin on phones. The lowest nodes are close together there, so the labels of messages between them go below. */
const BELOW = 34;

/** Rescales the values linearly to the range from `from` to `to`. */
const drawnOut = (values: readonly number[], from: number, to: number): readonly number[] => {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  // All values are equal: there is one node, or the nodes are in a column.
  if (most - least < 0.001) return values.map(() => (from + to) / 2);
  return values.map((value) => from + ((to - from) * (value - least)) / (most - least));
};

/** Sideways offset of messages from the line between two nodes, so that both directions are visible. */
const ASIDE = 12;

/** Gap between a card's edge and the end of a path, where the arrowhead is drawn. */
export const GAP = 3;

/** Returns the point at the fraction `part` of the path from one node to another. The path starts and ends at the edges of their cards. */
export const onTheWay = (from: Point, to: Point, part: number): Point => {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy) || 1;
  const aside = { x: (-dy / length) * ASIDE, y: (dx / length) * ASIDE };
  const [begins, ends] = [hidden(dx, dy, aside), 1 - hidden(-dx, -dy, aside)];
  const at = begins + (ends - begins) * part;
  return { x: from.x + aside.x + dx * at, y: from.y + aside.y + dy * at };
};

/** Returns the fraction of a path that is covered by the card at which it starts. `aside` is the path's offset from the card's center. */
const hidden = (dx: number, dy: number, aside: Point): number =>
  Math.min(
    (CARD.width / 2 + GAP - aside.x * Math.sign(dx)) / Math.max(Math.abs(dx), 1),
    (CARD.height / 2 + GAP - aside.y * Math.sign(dy)) / Math.max(Math.abs(dy), 1),
    0.45,
  );
