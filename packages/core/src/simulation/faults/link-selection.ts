import type { Direction } from '../simulated-network.js';

/** Returns all directed links between `nodes`. */
export const linksOf = (nodes: readonly string[]): readonly Direction[] =>
  nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to] as const));

/** Returns the links to cut so that only the pairs accepted by `linked` can reach each other. `linked` receives indexes into `nodes`. */
export const linksToCut = (nodes: readonly string[], linked: (i: number, j: number) => boolean): readonly Direction[] =>
  linksOf(nodes).filter(([from, to]) => {
    const [i, j] = [nodes.indexOf(from), nodes.indexOf(to)];
    return !linked(i, j) && !linked(j, i);
  });
