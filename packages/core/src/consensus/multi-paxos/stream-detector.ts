/** Max time in ms per slot between two messages of a stream. At lower rates, batching saves less than its timers cost. */
const MAX_GAP_MS = 4;
const MAX_SCORE = 256;

/**
 * Detects a sustained stream of slots, with a saturating counter. Each message that closely follows the previous one adds a point, and each
 * ms of a longer gap takes one away, so that a garbage collection does not end the stream.
 */
export class StreamDetector {
  #score = 0;
  #lastAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly minMessages: number) {}

  /** Records a message with `slots` new slots. Returns true if it continues a sustained stream. */
  record(now: number, slots: number): boolean {
    const gapMs = now - this.#lastAt;
    const isClose = gapMs <= MAX_GAP_MS * slots;
    this.#lastAt = now;
    this.#score = isClose ? Math.min(this.#score + 1, MAX_SCORE) : Math.max(this.#score - gapMs, 0);
    return isClose && this.#score >= this.minMessages;
  }

  /** Returns true if a stream is sustained, or was until a moment ago. */
  isSustained(now: number): boolean {
    return this.#score - (now - this.#lastAt) >= this.minMessages;
  }
}
