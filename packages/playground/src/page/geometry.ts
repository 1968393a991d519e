/** The base width and height of the cluster diagram, in SVG units. */
const WIDTH = 1000;
const HEIGHT = 660;

export interface Size {
  readonly width: number;
  readonly height: number;
  /** Scale factor for labels, used when the diagram is displayed small. Default: 1. */
  readonly text?: number;
}

/** The number of nodes that fit in a diagram of `WIDTH` by `HEIGHT`. */
const BASE_NODE_COUNT = 6;
/** Diagram sizes for phones, each with the max number of nodes that it fits. A smaller diagram is scaled up more, so its text is larger. */
const PHONE_SIZES: readonly (readonly [nodes: number, size: Size])[] = [
  [3, { width: 540, height: 480 }],
  [4, { width: 540, height: 690 }],
  [5, { width: 590, height: 670 }],
  [6, { width: 590, height: 780 }],
  [8, { width: 690, height: 1040 }],
];
const PHONE_TEXT_SCALE = 1.25;
export const NARROW = '(max-width: 700px)';

/** Returns the diagram size for a number of nodes. Few nodes get a small diagram, so that they appear large. */
export const sizeFor = (nodes: number, isNarrow: boolean): Size => {
  const small = isNarrow ? PHONE_SIZES.find(([maxNodes]) => nodes <= maxNodes)?.[1] : undefined;
  if (small !== undefined) return { ...small, text: PHONE_TEXT_SCALE };
  const scale = Math.max(1, nodes / BASE_NODE_COUNT);
  return nodes > 4 ? { width: WIDTH * scale, height: HEIGHT * scale } : { width: 800, height: 520 };
};

export const CARD = { width: 196, height: 150 };

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Arranges the nodes on a circle, starting at the top, and stretches the circle to the edges of the diagram. */
export const placesOf = (nodes: readonly string[], { width, height }: Size): ReadonlyMap<string, Point> => {
  const angles = nodes.map((_, i) => (2 * Math.PI * i) / nodes.length - Math.PI / 2);
  const xs = rescale(angles.map(Math.cos), CARD.width / 2 + EDGE_MARGIN, width - CARD.width / 2 - EDGE_MARGIN);
  // A portrait diagram spaces its rows evenly, so that it needs less height and is scaled down less.
  const rows = nodes.map((_, i) => Math.min(i, nodes.length - i));
  const ys = rescale(
    height > width ? rows : angles.map(Math.sin),
    CARD.height / 2 + EDGE_MARGIN,
    height - CARD.height / 2 - EDGE_MARGIN - (height > width ? PHONE_BOTTOM_MARGIN : 0),
  );
  return new Map(nodes.map((node, i) => [node, { x: xs[i] as number, y: ys[i] as number }]));
};

const EDGE_MARGIN = 16;
/** Extra bottom margin on phones. The lowest nodes are close together there, so the labels of messages between them go below. */
const PHONE_BOTTOM_MARGIN = 34;

const rescale = (values: readonly number[], from: number, to: number): readonly number[] => {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  // All values are equal: there is one node, or the nodes are in a column.
  if (max - min < 0.001) return values.map(() => (from + to) / 2);
  return values.map((value) => from + ((to - from) * (value - min)) / (max - min));
};

/** Sideways offset of messages from the line between two nodes, so that both directions are visible. */
const LANE_OFFSET = 12;

/** Gap between a card's edge and the end of a path, where the arrowhead is drawn. */
export const GAP = 3;

/** Returns the point at the fraction `fraction` of the path from one node to another. The path starts and ends at the edges of their cards. */
export const pointOnPath = (from: Point, to: Point, fraction: number): Point => {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy) || 1;
  const offset = { x: (-dy / length) * LANE_OFFSET, y: (dx / length) * LANE_OFFSET };
  const [start, end] = [coveredFraction(dx, dy, offset), 1 - coveredFraction(-dx, -dy, offset)];
  const at = start + (end - start) * fraction;
  return { x: from.x + offset.x + dx * at, y: from.y + offset.y + dy * at };
};

/**
 * Returns the fraction of the line (`dx`, `dy`) between two nodes that lies under the first node's card. `offset` is where the line starts,
 * relative to that card's center.
 */
const coveredFraction = (dx: number, dy: number, offset: Point): number =>
  Math.min(
    (CARD.width / 2 + GAP - offset.x * Math.sign(dx)) / Math.max(Math.abs(dx), 1),
    (CARD.height / 2 + GAP - offset.y * Math.sign(dy)) / Math.max(Math.abs(dy), 1),
    0.45,
  );
