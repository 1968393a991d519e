/** Time in ms after which a rate limit requested by a learner expires. */
const LIMIT_TTL_MS = 1000;
/** Burst size of the token bucket, in ms at the current rate. */
const BURST_MS = 100;

/**
 * Backpressure: a token bucket that throttles a leader's proposals while a learner fetches a snapshot. Entries chosen during the transfer
 * are retained for that learner. If they exceeded the retention limit, it would need another snapshot, and would never catch up under load.
 * There is usually no limit.
 */
export class ProposalThrottle {
  #rate = Number.POSITIVE_INFINITY;
  #until = Number.NEGATIVE_INFINITY;
  #left = 0;
  #at = 0;

  /** Limits proposals to `bytes` per second for the next `LIMIT_TTL_MS` ms. */
  told(bytes: number, now: number): void {
    if (now >= this.#until) [this.#left, this.#at] = [0, now];
    this.#rate = bytes;
    this.#until = now + LIMIT_TTL_MS;
  }

  /** Returns the number of bytes that may be proposed now. The last command may exceed it. */
  room(now: number): number {
    if (now >= this.#until) return Number.POSITIVE_INFINITY;
    this.#left = Math.min((this.#rate * BURST_MS) / 1000, this.#left + (this.#rate * (now - this.#at)) / 1000);
    this.#at = now;
    return this.#left;
  }

  proposed(bytes: number): void {
    this.#left -= bytes;
  }
}
