import { type ELDHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

/** The same as the Prometheus client's. Every sample includes the resolution, so alert thresholds depend on it. */
const RESOLUTION_MS = 10;
/** The monitor records its first sample after two intervals. An empty histogram has a mean of NaN and a minimum of 2^63. */
const WARM_UP_INTERVALS = 3;
/** Three times the age at which Prometheus considers a series stale. */
const STOP_AFTER_MS = 15 * 60_000;

/** Statistics of the event loop delay, in nanoseconds. */
export type EventLoopDelay = Readonly<Record<'min' | 'max' | 'mean' | 'stddev' | 'p50' | 'p90' | 'p99', number>>;

/** Samples the event loop delay only while it is being read, because sampling wakes the process 100 times per second. */
export class EventLoopDelaySampler {
  #histogram: ELDHistogram | undefined;
  #stopTimer: NodeJS.Timeout | undefined;
  #reading: Promise<EventLoopDelay> | undefined;

  /** Returns the statistics since the previous read, or of the next few intervals if there are none. Concurrent calls share a result. */
  read(): Promise<EventLoopDelay> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #read(): Promise<EventLoopDelay> {
    const histogram = (this.#histogram ??= monitorEventLoopDelay({ resolution: RESOLUTION_MS }));
    histogram.enable();
    clearTimeout(this.#stopTimer);
    this.#stopTimer = setTimeout(() => this.#stop(), STOP_AFTER_MS).unref();
    for (let i = 0; i < WARM_UP_INTERVALS && histogram.count === 0; i++) await sleep(RESOLUTION_MS);
    const { min, max, mean, stddev } = histogram;
    const delay = { min, max, mean, stddev, p50: histogram.percentile(50), p90: histogram.percentile(90), p99: histogram.percentile(99) };
    histogram.reset();
    return delay;
  }

  #stop(): void {
    this.#histogram?.disable();
    this.#histogram = undefined;
  }
}
