/** Events with consecutive sequence numbers are sampled in blocks of this size, so that related events are traced together. */
const EVENTS_PER_BLOCK = 64;
/** Approximate max number of high-frequency events per second that the sampler selects for tracing. */
const MAX_SAMPLES_PER_SECOND = 300;
/** Number of calls to `has` between two measurements of the event rate. */
const CALLS_PER_RATE_CHECK = 512;

/**
 * Adaptive trace sampling: selects a fraction of high-frequency events, small enough that tracing them is cheap. Each event has a sequence
 * number that is the same on all nodes. Equally busy nodes select the same numbers, and a busier node selects a subset of a less busy
 * node's.
 */
export class TraceSampler {
  /** The sampler traces one in this many blocks of consecutive events. Always a power of 2. */
  #samplingPeriod = 1;
  #calls = 0;
  #windowStart: number;

  /** `now` is the clock, in ms, with which the sampler measures the event rate. */
  constructor(private readonly now: () => number) {
    this.#windowStart = now();
  }

  has(number: number): boolean {
    if (++this.#calls === CALLS_PER_RATE_CHECK) this.#adjustRate();
    return Math.floor(number / EVENTS_PER_BLOCK) % this.#samplingPeriod === 0;
  }

  #adjustRate(): void {
    const now = this.now();
    const callsPerSecond = (1000 * CALLS_PER_RATE_CHECK) / Math.max(1, now - this.#windowStart);
    this.#samplingPeriod = 2 ** Math.max(0, Math.ceil(Math.log2(callsPerSecond / MAX_SAMPLES_PER_SECOND)));
    this.#calls = 0;
    this.#windowStart = now;
  }
}
