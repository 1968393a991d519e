import { SAMPLE_SLOTS } from './collision-rate.js';

/** Estimates how many batches would collide on the fast path, from how closely the batches of different proposers follow each other. */
export class OverlapSampler {
  #lastOrigin: string | undefined;
  #lastAt = Number.NEGATIVE_INFINITY;
  /** When the latest batch arrived that is not from `#lastOrigin`. */
  #otherOriginAt = Number.NEGATIVE_INFINITY;
  #batches = 0;
  #overlapping = 0;

  /** Counts a batch. If it completes a sample, returns the share of batches that followed one of another proposer within `overlapMs`. */
  add(now: number, origin: string, overlapMs: number): number | undefined {
    if (origin !== this.#lastOrigin) this.#otherOriginAt = this.#lastAt;
    this.#lastOrigin = origin;
    this.#lastAt = now;
    if (now - this.#otherOriginAt < overlapMs) this.#overlapping++;
    if (++this.#batches < SAMPLE_SLOTS) return undefined;
    const share = this.#overlapping / this.#batches;
    this.#batches = 0;
    this.#overlapping = 0;
    return share;
  }
}
