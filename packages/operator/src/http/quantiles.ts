import { DURATION_BOUNDS, type Durations } from '@synod/core';

/** Merges the histograms of one duration over all groups. */
export const mergeHistograms = (all: readonly Pick<Durations, 'count' | 'ranges'>[]): Pick<Durations, 'count' | 'ranges'> => {
  const ranges: number[] = new Array(DURATION_BOUNDS.length + 1).fill(0);
  let count = 0;
  for (const each of all) {
    count += each.count;
    for (let i = 0; i < ranges.length; i++) ranges[i] = (ranges[i] as number) + (each.ranges[i] ?? 0);
  }
  return { count, ranges };
};

/**
 * Estimates the quantile `part` (0 to 1), in ms, of the durations recorded between two snapshots of a histogram, by interpolating within a
 * bucket. Returns undefined if none were recorded. The result is capped at the last bucket bound.
 */
export const quantile = (before: Pick<Durations, 'ranges'>, now: Pick<Durations, 'ranges'>, part: number): number | undefined => {
  const counts = now.ranges.map((count, i) => count - (before.ranges[i] ?? 0));
  let left = part * counts.reduce((sum, count) => sum + count, 0);
  if (left <= 0) return undefined;
  for (const [i, count] of counts.entries()) {
    const [low, high] = [DURATION_BOUNDS[i - 1] ?? 0, DURATION_BOUNDS[i]];
    if (high === undefined) break;
    if (left <= count) return low + ((high - low) * left) / count;
    left -= count;
  }
  return DURATION_BOUNDS.at(-1);
};
