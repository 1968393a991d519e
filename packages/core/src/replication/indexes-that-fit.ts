/**
 * Returns the indexes of the sizes that fit in `room` together. The smallest are chosen first, so that a large item cannot crowd out
 * others.
 */
export const indexesThatFit = (sizes: readonly number[], room: number): ReadonlySet<number> => {
  const fit = new Set<number>();
  let left = room;
  for (const { size, place } of sizes.map((size, place) => ({ size, place })).sort((a, b) => a.size - b.size || a.place - b.place)) {
    left -= size;
    if (left < 0) break;
    fit.add(place);
  }
  return fit;
};
