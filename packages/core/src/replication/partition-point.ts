/** Binary search: returns the first index from `start` on whose item fails `isBefore`, or the length. Items that pass must come first. */
export const partitionPoint = <T>(items: readonly T[], isBefore: (item: T) => boolean, start = 0): number => {
  let [low, high] = [start, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
};
