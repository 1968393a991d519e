import { type Random, randomBelow } from '../actor/random.js';

/**
 * Exponential backoff with jitter, for attempts that others may preempt. The delay doubles up to a max, and is randomized so that one of
 * several competitors can finish undisturbed. (`RULES.md` §2, S2.1)
 */
export class BackOff {
  #bound: number;

  /** `minMs` and `maxMs` are the initial and the max bound on the delay, in ms. */
  constructor(
    private readonly minMs: number,
    private readonly maxMs: number,
    private readonly random: Random,
  ) {
    this.#bound = minMs;
  }

  /** Returns the next delay in ms, between half the bound and the full bound, and then doubles the bound. */
  next(): number {
    const bound = this.#bound;
    this.#bound = Math.min(2 * bound, this.maxMs);
    return bound / 2 + randomBelow(this.random, Math.ceil(bound / 2) + 1);
  }

  /** Resets the backoff, so that the next retry waits for the shortest delay again. */
  reset(): void {
    this.#bound = this.minMs;
  }
}
