import { COLLISIONS_REASON, CollisionRate } from './collision-rate.js';
import { ContentionDetector } from './contention-detector.js';
import type { FastOptions } from './options.js';

/**
 * A fast quorum is slow if its latency exceeds that of a classic quorum by both the ratio and the margin. With callers on three nodes, the
 * paths break even at a ratio between 1 and about 2, depending on the link that the leader cannot measure. The margin ignores local noise.
 */
const LIMIT_TO_CLOSE = { ratio: 1.5, marginMs: 5 };
const LIMIT_TO_REOPEN = { ratio: 1.35, marginMs: 3 };
/** The min length of a window of latency samples. */
const WINDOW_MS = 2000;
const WINDOW_SAMPLES = 8;
/** How long a large batch keeps the fast path closed. */
const LARGE_BATCH_HOLD_MS = 10_000;

/**
 * The default `FastMode`. It closes the fast path while too many commands collide, the fast quorum is slow, or batches are large.
 */
export class DefaultFastMode extends CollisionRate {
  readonly #options: Required<FastOptions>;
  readonly #contention: ContentionDetector;
  #fastQuorumMs = 0;
  #largeBatchAt = Number.NEGATIVE_INFINITY;
  #isQuorumSlow = false;
  #window: { readonly startedAt: number; samples: number; slowSamples: number } | undefined;

  constructor(options: Required<FastOptions>) {
    super(options);
    this.#options = options;
    this.#contention = new ContentionDetector(options);
  }

  override reasonToClose(now: number): string | undefined {
    if (now - this.#largeBatchAt < LARGE_BATCH_HOLD_MS) return 'batches are large';
    if (this.#isQuorumSlow) return 'the fast quorum is slow';
    return this.#contention.isContended(now) ? COLLISIONS_REASON : super.reasonToClose(now);
  }

  override decided(how: 'fast' | 'after a collision', losers = 0): void {
    super.decided(how);
    this.#contention.recordLosers(losers);
  }

  recordQuorumLatency(now: number, classicMs: number, fastMs: number): void {
    this.#fastQuorumMs = fastMs;
    const { ratio, marginMs } = this.#isQuorumSlow ? LIMIT_TO_REOPEN : LIMIT_TO_CLOSE;
    const window = (this.#window ??= { startedAt: now, samples: 0, slowSamples: 0 });
    window.samples++;
    if (fastMs > Math.max(ratio * classicMs, classicMs + marginMs)) window.slowSamples++;
    if (window.samples < WINDOW_SAMPLES || now - window.startedAt < WINDOW_MS) return;
    // Closing costs a new ballot, so every sample must be slow. To reopen, most must be below the lower limit.
    this.#isQuorumSlow = window.slowSamples >= (this.#isQuorumSlow ? window.samples / 2 : window.samples);
    this.#window = undefined;
  }

  recordBatch(now: number, bytes: number, origin: string): void {
    if (bytes >= this.#options.largeBatchBytes) this.#largeBatchAt = now;
    // Only a closed path needs an estimate of the losers. A proposer sees that a slot is taken after about one message delay.
    this.#contention.recordBatch(now, origin, this.reasonToClose(now) === undefined ? 0 : this.#fastQuorumMs / 2);
  }
}
