import type { Durations } from '../../api/measures.js';

/** Upper bounds in ms of the buckets of duration histograms. One final bucket is unbounded. */
export const DURATION_BOUNDS: readonly number[] = [0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000];

export class DurationHistogram implements Durations {
  count = 0;
  sum = 0;
  longest = 0;
  readonly ranges: number[] = new Array(DURATION_BOUNDS.length + 1).fill(0);
  /** The search for a bucket starts at the last one, because the commands of a batch take about equally long. */
  #lastBucket = 0;

  add(ms: number): void {
    this.count++;
    this.sum += ms;
    this.longest = Math.max(this.longest, ms);
    let bucket = this.#lastBucket;
    while (bucket > 0 && !(ms > DURATION_BOUNDS[bucket - 1]!)) bucket--;
    while (bucket < DURATION_BOUNDS.length && ms > DURATION_BOUNDS[bucket]!) bucket++;
    this.#lastBucket = bucket;
    this.ranges[bucket]!++;
  }

  copy(): Durations {
    const { count, sum, longest, ranges } = this;
    return { count, sum, longest, ranges: [...ranges] };
  }
}
