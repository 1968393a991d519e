/**
 * Returns the indexes of the sizes that fit in `maxBytes` together. The smallest are chosen first, so that a large item cannot crowd out
 * others.
 */
export const indexesThatFit = (sizes: readonly number[], maxBytes: number): ReadonlySet<number> => {
  const fit = new Set<number>();
  let left = maxBytes;
  for (const [index, size] of [...sizes.entries()].sort(([, a], [, b]) => a - b)) {
    left -= size;
    if (left < 0) break;
    fit.add(index);
  }
  return fit;
};
