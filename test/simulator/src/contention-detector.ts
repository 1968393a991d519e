import type { FastOptions } from '@synod/fast-paxos';
import { SAMPLE_SLOTS } from '../../../packages/fast-paxos/dist/log/collision-rate.js';

/** Each loser takes another slot, so rarely do more than half of the slots collide. A `collisions` this high asks for an open path. */
const MAX_SHARE = 0.5;

/**
 * Measures the share of batches that compete for a slot. While the fast path is open, it counts the entries that lose their slots. While
 * the path is closed, it estimates them from how closely the batches of different proposers follow each other.
 */
export class ContentionDetector {
  #lastOrigin: string | undefined;
  #lastAt = Number.NEGATIVE_INFINITY;
  /** When the latest batch arrived that is not from `#lastOrigin`. */
  #otherOriginAt = Number.NEGATIVE_INFINITY;
  #batches = 0;
  #losers = 0;
  #contendedAt = Number.NEGATIVE_INFINITY;
  #wasSampleOverLimit = false;

  constructor(private readonly options: Pick<FastOptions, 'collisions' | 'holdOff'>) {}

  isContended(now: number): boolean {
    return now - this.#contendedAt < this.options.holdOff;
  }

  recordLosers(count: number): void {
    this.#losers += count;
  }

  /** Counts a batch, and also a loser if it follows a batch of another proposer within `overlapMs`. */
  recordBatch(now: number, origin: string, overlapMs: number): void {
    if (origin !== this.#lastOrigin) this.#otherOriginAt = this.#lastAt;
    this.#lastOrigin = origin;
    this.#lastAt = now;
    if (now - this.#otherOriginAt < overlapMs) {
      this.#losers++;
      // Between distant nodes, a sample can take longer than `holdOff`.
      if (this.#wasSampleOverLimit) this.#contendedAt = now;
    }
    if (++this.#batches < SAMPLE_SLOTS) return;
    // A collision delays its winner too.
    this.#wasSampleOverLimit = Math.min(MAX_SHARE, (2 * this.#losers) / this.#batches) > this.options.collisions;
    if (this.#wasSampleOverLimit) this.#contendedAt = now;
    this.#batches = 0;
    this.#losers = 0;
  }
}
