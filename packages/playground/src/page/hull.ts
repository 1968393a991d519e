import { CARD, type Point } from './geometry.js';

/** Corner radius, in SVG units, of the outline that is drawn around a quorum's node cards. */
const CORNER_RADIUS = 26;

const crossProduct = (a: Point, b: Point, c: Point): number => (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);

/** Returns the vertices of the convex hull of the points, in order. */
const convexHull = (points: readonly Point[]): readonly Point[] => {
  const sorted = [...points].sort((a, b) => a.x - b.x || a.y - b.y);
  const half = (all: readonly Point[]): readonly Point[] => {
    const corners: Point[] = [];
    for (const point of all) {
      while (corners.length > 1 && crossProduct(corners.at(-2) as Point, corners.at(-1) as Point, point) <= 0) corners.pop();
      corners.push(point);
    }
    return corners.slice(0, -1);
  };
  return [...half(sorted), ...half(sorted.reverse())];
};

const towards = (from: Point, to: Point): string => {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const fraction = Math.min(CORNER_RADIUS / length, 0.5);
  return `${(from.x + (to.x - from.x) * fraction).toFixed(1)} ${(from.y + (to.y - from.y) * fraction).toFixed(1)}`;
};

export const hullAround = (centers: readonly Point[], margin: number): string => {
  const [dx, dy] = [CARD.width / 2 + margin, CARD.height / 2 + margin];
  const corners = convexHull(
    centers.flatMap(({ x, y }) => [-dx, dx].flatMap((across) => [-dy, dy].map((down) => ({ x: x + across, y: y + down })))),
  );
  return corners
    .map((corner, i) => {
      const [before, after] = [corners.at(i - 1) as Point, corners[(i + 1) % corners.length] as Point];
      return `${i === 0 ? 'M' : 'L'}${towards(corner, before)}Q${corner.x} ${corner.y} ${towards(corner, after)}`;
    })
    .join('')
    .concat('Z');
};
