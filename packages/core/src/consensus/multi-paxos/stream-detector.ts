/** Max time in ms per slot between two messages of a stream. At lower rates, batching saves less than its timers cost. */
const MAX_GAP_MS = 10;
/** A pause longer than this, in ms, ends a stream. */
export const MAX_STREAM_PAUSE_MS = 5000;
const MAX_SCORE = 256;
/** Max points by which one message changes the score. */
const MAX_STEP = 16;

/**
 * Detects a sustained stream of slots, with a saturating counter. Each slot that closely follows the previous one adds a point, and each ms
 * of a longer gap takes one away. The step is limited, so that a stream survives garbage collections and the pauses between bursts.
 */
export class StreamDetector {
  /** The time in ms between the last two messages. */
  gapMs = 0;
  #score = 0;
  #lastAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly minScore: number) {}

  /** Records a message with `slots` new slots. Returns true if it closely follows the previous message of a sustained stream. */
  record(now: number, slots: number): boolean {
    const gapMs = now - this.#lastAt;
    const isClose = gapMs <= MAX_GAP_MS * slots;
    this.gapMs = gapMs;
    this.#lastAt = now;
    if (isClose) this.#score = Math.min(this.#score + Math.min(slots, MAX_STEP), MAX_SCORE);
    else this.#score = gapMs > MAX_STREAM_PAUSE_MS ? 0 : Math.max(this.#score - Math.min(gapMs, MAX_STEP), 0);
    return isClose && this.#score >= this.minScore;
  }

  /** Returns true if a stream is sustained, even if it pauses. */
  isSustained(now: number): boolean {
    return this.#score >= this.minScore && now - this.#lastAt <= MAX_STREAM_PAUSE_MS;
  }
}
