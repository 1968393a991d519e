/** Consecutive numbers are sampled in blocks of this size, so that related events are traced together. */
const EVENTS_PER_BLOCK = 64;
/** Approximate max number of samples per second. */
const MAX_SAMPLES_PER_SECOND = 300;
/** Number of calls to `has` between two measurements of the event rate. */
const CALLS_PER_RATE_CHECK = 512;

/**
 * Adaptive trace sampling: selects a fraction of high-frequency events, small enough that tracing them is cheap. Each event has a sequence
 * number that is the same on all nodes. Equally busy nodes select the same numbers, and a busier node selects a subset of a less busy
 * node's.
 */
export class TraceSampler {
  /** One in this many blocks of numbers is sampled. Always a power of 2. */
  #every = 1;
  #asked = 0;
  #since: number;

  /** `now` returns the time in ms. */
  constructor(private readonly now: () => number) {
    this.#since = now();
  }

  has(number: number): boolean {
    if (++this.#asked === CALLS_PER_RATE_CHECK) this.#look();
    return Math.floor(number / EVENTS_PER_BLOCK) % this.#every === 0;
  }

  #look(): void {
    const now = this.now();
    const inSecond = (1000 * CALLS_PER_RATE_CHECK) / Math.max(1, now - this.#since);
    this.#every = 2 ** Math.max(0, Math.ceil(Math.log2(inSecond / MAX_SAMPLES_PER_SECOND)));
    this.#asked = 0;
    this.#since = now;
  }
}
