/** Upper bound in ms for the timeout. */
const MAX_TIMEOUT_MS = 3000;
/** The timeout is this multiple of the round trip. */
const ROUND_TRIP_FACTOR = 1.5;

/** When a request was first and last sent. The two are equal if it was sent once. */
export interface SendTimes {
  readonly firstSentAt: number;
  readonly sentAt: number;
}

/**
 * The time for which a proposer waits for a response, derived from measured round trips.
 *
 * Only a request that was the first to be answered since it was sent can raise the timeout. Any other may have waited in a queue, which
 * `LossDetector` allows for. A response to a resent request measures nothing, because it may answer either copy. One such response after a
 * measurement indicates a loss. Each further one doubles the timeout, until a round trip is measured (Karn's algorithm).
 */
export class ResponseTimeout {
  #ms: number;
  /** Requests that were sent before this time cannot raise the timeout. */
  #measuredFrom = Number.NEGATIVE_INFINITY;
  /** True if a round trip was measured since the last response to a resent request. */
  #isMeasured = false;

  constructor(private readonly minMs: number) {
    this.#ms = minMs;
  }

  get ms(): number {
    return this.#ms;
  }

  /** `slowdown` is the factor by which the usual response would have taken longer than this one. */
  onResponse({ firstSentAt, sentAt }: SendTimes, now: number, slowdown = 1): void {
    const elapsedMs = now - firstSentAt;
    const neededMs = ROUND_TRIP_FACTOR * slowdown * elapsedMs;
    // A request may also be resent early, to a new leader. A response within the timeout then bounds the round trip.
    const isMeasured = sentAt === firstSentAt || elapsedMs < this.#ms;
    if (neededMs < this.#ms) this.#set((this.#ms + neededMs) / 2);
    else if (firstSentAt >= this.#measuredFrom) {
      if (sentAt === firstSentAt) this.#set(neededMs);
      else if (!isMeasured && !this.#isMeasured) this.#set(2 * this.#ms);
    }
    this.#isMeasured = isMeasured;
    this.#measuredFrom = now;
  }

  /** The pending requests have waited for an election, so their delay is no round trip. */
  onNewLeader(now: number): void {
    this.#measuredFrom = now;
  }

  #set(ms: number): void {
    this.#ms = Math.max(this.minMs, Math.min(MAX_TIMEOUT_MS, ms));
  }
}
