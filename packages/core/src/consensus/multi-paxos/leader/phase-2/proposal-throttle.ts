/** Time in ms after which a rate limit requested by a learner expires. */
const LIMIT_TTL_MS = 1000;
/** Capacity of the token bucket that limits proposals: it holds as many bytes as the current rate allows in this many ms. */
const BURST_MS = 100;

/**
 * Backpressure: a token bucket that throttles a leader's proposals while a learner fetches a snapshot. Entries chosen during the transfer
 * are retained for that learner. If they exceeded the retention limit, it would need another snapshot, and would never catch up under load.
 * There is usually no limit.
 */
export class ProposalThrottle {
  #rate = Number.POSITIVE_INFINITY;
  #until = Number.NEGATIVE_INFINITY;
  #tokens = 0;
  #refilledAt = 0;

  /** Limits proposals to `bytes` per second for the next `LIMIT_TTL_MS` ms. */
  setLimit(bytes: number, now: number): void {
    if (now >= this.#until) [this.#tokens, this.#refilledAt] = [0, now];
    this.#rate = bytes;
    this.#until = now + LIMIT_TTL_MS;
  }

  /** Returns the number of bytes that may be proposed now. The last command may exceed it. */
  availableBytes(now: number): number {
    if (now >= this.#until) return Number.POSITIVE_INFINITY;
    this.#tokens = Math.min((this.#rate * BURST_MS) / 1000, this.#tokens + (this.#rate * (now - this.#refilledAt)) / 1000);
    this.#refilledAt = now;
    return this.#tokens;
  }

  consumeTokens(bytes: number): void {
    this.#tokens -= bytes;
  }
}
