import { CARD, type Point } from './places.js';

/** Corner radius of the outline. */
const ROUND = 26;

const turn = (a: Point, b: Point, c: Point): number => (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);

/** Returns the vertices of the convex hull of the points, in order. */
const convex = (points: readonly Point[]): readonly Point[] => {
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y);
  const half = (all: readonly Point[]): readonly Point[] => {
    const corners: Point[] = [];
    for (const point of all) {
      while (corners.length > 1 && turn(corners.at(-2) as Point, corners.at(-1) as Point, point) <= 0) corners.pop();
      corners.push(point);
    }
    return corners.slice(0, -1);
  };
  return [...half(sorted), ...half(sorted.reverse())];
};

const towards = (from: Point, to: Point): string => {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const part = Math.min(ROUND / length, 0.5);
  return `${(from.x + (to.x - from.x) * part).toFixed(1)} ${(from.y + (to.y - from.y) * part).toFixed(1)}`;
};

/** Returns an SVG path that encloses the cards at `places`, with the margin `away`. */
export const hullAround = (places: readonly Point[], away: number): string => {
  const [dx, dy] = [CARD.width / 2 + away, CARD.height / 2 + away];
  const corners = convex(
    places.flatMap(({ x, y }) => [-dx, dx].flatMap((across) => [-dy, dy].map((down) => ({ x: x + across, y: y + down })))),
  );
  return corners
    .map((corner, i) => {
      const [before, after] = [corners.at(i - 1) as Point, corners[(i + 1) % corners.length] as Point];
      return `${i === 0 ? 'M' : 'L'}${towards(corner, before)}Q${corner.x} ${corner.y} ${towards(corner, after)}`;
    })
    .join('')
    .concat('Z');
};
