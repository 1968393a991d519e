/** A slot is close if it follows the previous one within this time in ms. At lower rates, batching saves less than its timers cost. */
const MAX_GAP_MS = 10;
/** A pause longer than this, in ms, ends a stream. */
export const MAX_STREAM_PAUSE_MS = 5000;
/** The number of close slots that a late one cancels. */
const LATE_SLOT_WEIGHT = 3;
/** A message counts as at most this many slots, so that one burst after an outage is not a stream. */
const MAX_SLOTS_PER_MESSAGE = 16;
const MAX_SCORE = 256;

/** Detects a sustained stream, in which more than three in four slots closely follow the previous one, with a saturating counter. */
export class StreamDetector {
  /** The time in ms between the last two messages. */
  gapMs = 0;
  #score = 0;
  #lastAt = Number.NEGATIVE_INFINITY;

  /** `minSlots` is the number of consecutive close slots that start a stream. */
  constructor(private readonly minSlots: number) {}

  /** Records a message with `slots` new slots. Returns true if it closely follows the previous message of a sustained stream. */
  record(now: number, slots: number): boolean {
    this.gapMs = now - this.#lastAt;
    this.#lastAt = now;
    const isClose = this.gapMs <= MAX_GAP_MS * slots;
    const step = Math.min(slots, MAX_SLOTS_PER_MESSAGE) * (isClose ? 1 : -LATE_SLOT_WEIGHT);
    this.#score = this.gapMs > MAX_STREAM_PAUSE_MS ? 0 : Math.max(0, Math.min(this.#score + step, MAX_SCORE));
    return isClose && this.#score >= this.minSlots;
  }

  /** Returns true if a stream is sustained, even if it pauses. */
  isSustained(now: number): boolean {
    return this.#score >= this.minSlots && now - this.#lastAt <= MAX_STREAM_PAUSE_MS;
  }
}
