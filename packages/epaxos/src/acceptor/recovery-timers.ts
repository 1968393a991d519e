import { type Random, randomBelow } from '@synod/core';

interface RecoveryTimer {
  until: number;
  /** Min duration in ms of the next wait before the instance is recovered. It doubles after each timeout, up to a limit. */
  wait: number;
}

/** Max backoff, as a multiple of the base timeout. It is capped because the recovering node may die, and the others then wait this long. */
const MAX_BACKOFF_FACTOR = 4;

/**
 * Recovery timers: decide when to recover an instance that stays undecided. A node that has recently seen progress on the instance leaves
 * it to others. Timeouts are randomized and back off exponentially, so that nodes do not outbid each other forever.
 */
export class RecoveryTimers {
  readonly #timers = new Map<number, RecoveryTimer>();

  constructor(
    private readonly baseTimeoutMs: number,
    private readonly random: Random,
  ) {}

  /**
   * Restarts an instance's recovery timer, because the instance has made progress. Do not call it for a retransmission: a sender that
   * receives no replies would then postpone recovery for as long as it retries.
   */
  restart(instance: number, now: number): void {
    const timer = this.#timers.get(instance);
    if (timer !== undefined) timer.until = this.#randomDeadline(now, timer.wait);
  }

  /** Returns true if the instance's timer has expired, and in that case restarts it with a longer timeout. */
  checkExpired(instance: number, now: number): boolean {
    const timer = this.#timers.getOrInsertComputed(instance, () => ({
      until: this.#randomDeadline(now, this.baseTimeoutMs),
      wait: this.baseTimeoutMs,
    }));
    if (now < timer.until) return false;
    timer.wait = Math.min(2 * timer.wait, MAX_BACKOFF_FACTOR * this.baseTimeoutMs);
    timer.until = this.#randomDeadline(now, timer.wait);
    return true;
  }

  /** Makes the instance due for recovery immediately, instead of after the usual timeout. */
  expire(instance: number): void {
    this.#timers.set(instance, { until: Number.NEGATIVE_INFINITY, wait: this.baseTimeoutMs });
  }

  cancel(instance: number): void {
    this.#timers.delete(instance);
  }

  /** Cancels the recovery timers of all instances for which `isOpen` is false, since those no longer await a decision. */
  retain(isOpen: (instance: number) => boolean): void {
    for (const instance of this.#timers.keys()) if (!isOpen(instance)) this.#timers.delete(instance);
  }

  #randomDeadline(now: number, timeoutMs: number): number {
    return now + timeoutMs + randomBelow(this.random, Math.ceil(timeoutMs) + 1);
  }
}
