import { DEFAULT_STREAM_THRESHOLDS } from '../shared/stream-limits.js';

/** A pause longer than this, in ms, ends a stream. */
export const MAX_STREAM_PAUSE_MS = 5000;
/** The number of close slots that a late one cancels. */
const LATE_SLOT_WEIGHT = 3;
/** A message counts as at most this many slots, so that one burst after an outage is not a stream. */
const MAX_SLOTS_PER_MESSAGE = 16;

/** Detects a sustained stream, in which more than three in four slots closely follow the previous one, with a saturating counter. */
export class StreamDetector {
  #score = 0;
  #lastAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly thresholds = DEFAULT_STREAM_THRESHOLDS) {}

  /** Records a message with `slots` new slots. Returns true if it closely follows the previous message of a sustained stream. */
  record(now: number, slots: number): boolean {
    const { maxGapMs, minSlots } = this.thresholds;
    const gapMs = now - this.#lastAt;
    this.#lastAt = now;
    const isClose = gapMs <= maxGapMs * slots;
    const step = Math.min(slots, MAX_SLOTS_PER_MESSAGE) * (isClose ? 1 : -LATE_SLOT_WEIGHT);
    this.#score = gapMs > MAX_STREAM_PAUSE_MS ? 0 : Math.max(0, Math.min(this.#score + step, 2 * minSlots));
    return isClose && this.#score >= minSlots;
  }
}
