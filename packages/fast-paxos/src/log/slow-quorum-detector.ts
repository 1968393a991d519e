/**
 * A fast quorum is slow if its latency exceeds that of a classic quorum by both the ratio and the margin. With callers on three nodes, the
 * paths break even at a ratio between 1 and about 2, depending on the link that the leader cannot measure. The margin ignores local noise.
 */
const LIMIT_TO_CLOSE = { ratio: 1.5, marginMs: 5 };
/** A lower ratio would keep the path closed after a disk has recovered, if the links alone come close to the limit. */
const LIMIT_TO_REOPEN = { ...LIMIT_TO_CLOSE, marginMs: 3 };
/** The min length of a window of latency samples. */
const WINDOW_MS = 2000;
const WINDOW_SAMPLES = 8;

/** Decides from latency samples whether the fast quorum is too slow, compared with a classic one. */
export class SlowQuorumDetector {
  isSlow = false;
  isLastSampleSlow = false;
  #window: { readonly startedAt: number; samples: number; slowSamples: number } | undefined;

  constructor(private readonly limitToReopen = LIMIT_TO_REOPEN) {}

  record(now: number, classicMs: number, fastMs: number): void {
    const { ratio, marginMs } = this.isSlow ? this.limitToReopen : LIMIT_TO_CLOSE;
    const window = (this.#window ??= { startedAt: now, samples: 0, slowSamples: 0 });
    window.samples++;
    this.isLastSampleSlow = fastMs > Math.max(ratio * classicMs, classicMs + marginMs);
    if (this.isLastSampleSlow) window.slowSamples++;
    if (window.samples < WINDOW_SAMPLES || now - window.startedAt < WINDOW_MS) return;
    // Closing costs a new ballot, so every sample must be slow. To reopen, most must be below the lower limit.
    this.isSlow = window.slowSamples >= (this.isSlow ? window.samples / 2 : window.samples);
    this.#window = undefined;
  }
}
