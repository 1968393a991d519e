import type { Durations } from '@synod/core';
import { DURATION_BOUNDS } from '@synod/core/internal';

/** Adds up the per-group histograms of one measured duration, such as command latency, into a single histogram for the node. */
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
 * Estimates the quantile `fraction` (0 to 1), in ms, of the durations recorded between two snapshots of a histogram, by interpolating
 * within a bucket. Returns undefined if none were recorded. The result is capped at the last bucket bound.
 */
export const quantile = (before: Pick<Durations, 'ranges'>, now: Pick<Durations, 'ranges'>, fraction: number): number | undefined => {
  const counts = now.ranges.map((count, i) => count - (before.ranges[i] ?? 0));
  let remaining = fraction * counts.reduce((sum, count) => sum + count, 0);
  if (remaining <= 0) return undefined;
  for (const [i, count] of counts.entries()) {
    const [low, high] = [DURATION_BOUNDS[i - 1] ?? 0, DURATION_BOUNDS[i]];
    if (high === undefined) break;
    if (remaining <= count) return low + ((high - low) * remaining) / count;
    remaining -= count;
  }
  return DURATION_BOUNDS.at(-1);
};
