/**
 * Returns the indexes of the sizes that fit in `maxBytes` together. The smallest are chosen first, so that a large item cannot crowd out
 * others.
 */
export const indexesThatFit = (sizes: readonly number[], maxBytes: number): ReadonlySet<number> => {
  const fit = new Set<number>();
  let left = maxBytes;
  for (const { size, place: index } of sizes
    .map((size, index) => ({ size, place: index }))
    .sort((a, b) => a.size - b.size || a.place - b.place)) {
    left -= size;
    if (left < 0) break;
    fit.add(index);
  }
  return fit;
};
