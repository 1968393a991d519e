import { type Random, randomBelow } from '@synod/core';

interface RecoveryTimer {
  until: number;
  /** Min duration in ms of the next wait. */
  wait: number;
}

/** Max backoff, as a multiple of the base timeout. It is capped because the recovering node may die, and the others then wait this long. */
const MAX_BACKOFF_FACTOR = 4;

/**
 * Recovery timers: decide when to recover an instance that stays undecided. A node that has recently seen progress on the instance leaves
 * it to others. Timeouts are randomized and back off exponentially, so that nodes do not outbid each other forever.
 */
export class RecoveryTimers {
  readonly #waiting = new Map<number, RecoveryTimer>();

  /** `patience` is the base timeout in ms. */
  constructor(
    private readonly patience: number,
    private readonly random: Random,
  ) {}

  /**
   * Restarts the timer because the instance has made progress. A retransmission is not progress: its sender may be receiving no replies,
   * and would block the decision for as long as it retries.
   */
  news(instance: number, now: number): void {
    const waiting = this.#waiting.get(instance);
    if (waiting !== undefined) waiting.until = this.#until(now, waiting.wait);
  }

  /** Returns true if the instance's timer has expired, and in that case restarts it with a longer timeout. */
  isOver(instance: number, now: number): boolean {
    let waiting = this.#waiting.get(instance);
    if (waiting === undefined) {
      waiting = { until: this.#until(now, this.patience), wait: this.patience };
      this.#waiting.set(instance, waiting);
    }
    if (now < waiting.until) return false;
    waiting.wait = Math.min(2 * waiting.wait, MAX_BACKOFF_FACTOR * this.patience);
    waiting.until = this.#until(now, waiting.wait);
    return true;
  }

  /** Expires the instance's timer, so that the first recovery starts without a wait. */
  end(instance: number): void {
    this.#waiting.set(instance, { until: Number.NEGATIVE_INFINITY, wait: this.patience });
  }

  decided(instance: number): void {
    this.#waiting.delete(instance);
  }

  /** Drops the timers of all instances except the open ones, which can still be decided. */
  keep(isOpen: (instance: number) => boolean): void {
    for (const instance of this.#waiting.keys()) if (!isOpen(instance)) this.#waiting.delete(instance);
  }

  #until(now: number, wait: number): number {
    return now + wait + randomBelow(this.random, Math.ceil(wait) + 1);
  }
}
