import { CARD, type Point, type Size } from './geometry.js';

export interface LabeledItem {
  readonly id: string;
  readonly at: Point;
  readonly text: string;
  /** The shortened text, for a label with little space. Default: its first words. */
  readonly brief?: string | undefined;
}

/** The position of a label, relative to the center of its item. */
export interface Label {
  readonly id: string;
  readonly dx: number;
  readonly dy: number;
  /** The SVG text anchor: the part of the label that `dx` refers to. */
  readonly anchor: 'start' | 'middle' | 'end';
  /** The label's text: one line, or two if horizontal space is short. */
  readonly lines: readonly string[];
  readonly line: number;
}

interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** Character width of labels, in SVG units. */
const CHAR_WIDTH = 7.3;
/** Line height of labels, in SVG units. */
const LINE = 17;
/** Distance from the center of a marker to its label. */
const LABEL_OFFSET = 16;

/** Width and height, in SVG units, of the marker that represents a message in the diagram. */
const MARKER_SIZE = 24;

const boxAround = (x: number, y: number, width: number, height: number): Box => ({
  left: x - width / 2,
  right: x + width / 2,
  top: y - height / 2,
  bottom: y + height / 2,
});

const overlap = (one: Box, other: Box): boolean =>
  one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;

type LabelPosition = Omit<Label, 'id' | 'lines' | 'line'>;

const SIDES = [
  { dx: LABEL_OFFSET, anchor: 'start' },
  { dx: -LABEL_OFFSET, anchor: 'end' },
] as const;

const ABOVE = [0, -20, 20, -40, 40].map((dx) => ({ dx, anchor: 'middle' }) as const);

/** Candidate label positions in order of preference: beside the marker before above or below it, and near before far. */
const LABEL_POSITIONS: readonly LabelPosition[] = [
  ...SIDES.map((side) => ({ ...side, dy: 0 })),
  ...[1, -1, 2, -2, 3, -3, 4, -4, 5, -5, 6, -6, 7, -7].flatMap((row) =>
    [...ABOVE, ...SIDES].map((position) => ({ ...position, dy: row * LINE })),
  ),
];

const boxOf = ({ at }: LabeledItem, lines: readonly string[], { dx, dy, anchor }: LabelPosition, scale: number): Box => {
  const width = Math.max(...lines.map(({ length }) => length)) * CHAR_WIDTH * scale;
  const height = lines.length * LINE * scale;
  const left = at.x + dx - (anchor === 'start' ? 0 : anchor === 'end' ? width : width / 2);
  return { left, right: left + width, top: at.y + dy - height / 2, bottom: at.y + dy + height / 2 };
};

/** Splits a string at a space into two lines, keeping the longer one as short as possible. */
const splitInTwo = (text: string): readonly string[] => {
  const words = text.split(' ');
  const splits = words.slice(1).map((_, i) => [words.slice(0, i + 1).join(' '), words.slice(i + 1).join(' ')] as const);
  const longest = ([one, other]: readonly [string, string]): number => Math.max(one.length, other.length);
  return splits.sort((one, other) => longest(one) - longest(other))[0] ?? [text];
};

/** Min number of characters that remain of a shortened label. */
const MIN_LABEL_CHARACTERS = 5;

/** Shortens a label to its first words. */
const abbreviate = (text: string): string => {
  const end = text.indexOf(' ', MIN_LABEL_CHARACTERS);
  return end === -1 ? text : text.slice(0, end);
};

/**
 * Lays out labels so that they overlap neither each other, nor the nodes, nor the `words` written on links. If not all fit, shortens the
 * duplicates first, and then all of them.
 */
export const labelsFor = (
  all: readonly LabeledItem[],
  nodes: readonly Point[],
  size: Size,
  words: readonly LabeledItem[] = [],
): readonly Label[] => {
  const isFirst = ({ text }: LabeledItem, i: number): boolean => all.findIndex((other) => other.text === text) === i;
  const briefly = (one: LabeledItem): LabeledItem => ({ ...one, text: one.brief ?? abbreviate(one.text) });
  const variants = [
    all,
    [...all.filter(isFirst), ...all.filter((one, i) => !isFirst(one, i)).map(briefly)],
    all.map(briefly),
    all.map((one) => ({ ...one, text: abbreviate(one.text) })),
  ];
  let best: readonly Label[] = [];
  for (const variant of variants) {
    const labels = placeLabels(variant, nodes, size, words);
    if (labels.length === all.length) return labels;
    if (labels.length > best.length) best = labels;
  }
  return best;
};

/**
 * Positions the diagram's message labels so that they overlap no node card, link label (`words`) or other label. Omits those that do not
 * fit.
 */
const placeLabels = (
  all: readonly LabeledItem[],
  nodes: readonly Point[],
  { width, height, text: scale = 1 }: Size,
  words: readonly LabeledItem[],
): readonly Label[] => {
  const taken: Box[] = [
    ...nodes.map(({ x, y }) => boxAround(x, y, CARD.width, CARD.height)),
    ...all.map(({ at: { x, y } }) => boxAround(x, y, MARKER_SIZE, MARKER_SIZE)),
    ...words.map(({ at: { x, y }, text }) => boxAround(x, y, text.length * CHAR_WIDTH, LINE)),
  ];
  const isFree = (box: Box): boolean =>
    box.left >= 0 && box.right <= width && box.top >= 0 && box.bottom <= height && !taken.some((other) => overlap(box, other));
  return all.flatMap((one) => {
    for (const lines of [[one.text], splitInTwo(one.text)]) {
      const position = LABEL_POSITIONS.find((from) => isFree(boxOf(one, lines, from, scale)));
      if (position === undefined) continue;
      taken.push(boxOf(one, lines, position, scale));
      return { ...position, id: one.id, lines, line: LINE * scale };
    }
    return [];
  });
};
