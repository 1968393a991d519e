/** Returns the power set of `all`, preserving element order. The empty set is first, and the full set last. */
export const subsetsOf = <One>(all: readonly One[]): readonly (readonly One[])[] =>
  Array.from({ length: 1 << all.length }, (_, set) => all.filter((_one, i) => (set >> i) & 1));
