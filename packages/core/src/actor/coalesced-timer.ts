import { Subscription, type Unsubscribable } from 'rxjs';

/** The due time of a coalesced timer is rounded up to a multiple of this many ms, so that many timers share one wake-up. */
const GRANULARITY_MS = 1000;
/** Max delay in ms that `setTimeout` and `setInterval` support. With a longer delay, they would fire immediately. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/**
 * Calls `run` once after `delay` ms, even if the delay exceeds the range of a platform timer. Like RxJS, it uses `setInterval`, so a test
 * that fakes only `setTimeout` does not stop a node's timers.
 */
export class CoalescedTimer implements Unsubscribable {
  #interval: ReturnType<typeof setInterval> | undefined;

  constructor(
    delay: number,
    private readonly run: () => void,
  ) {
    this.#start(delay);
  }

  unsubscribe(): void {
    if (this.#interval !== undefined) clearInterval(this.#interval);
    this.#interval = undefined;
  }

  #start(remaining: number): void {
    const fire = (): void => {
      this.unsubscribe();
      if (remaining > MAX_TIMER_MS) this.#start(remaining - MAX_TIMER_MS);
      else this.run();
    };
    this.#interval = setInterval(fire, Math.min(remaining, MAX_TIMER_MS));
  }
}

/** The callbacks that are due at the same time, and their shared timer. */
interface TimerBucket {
  readonly runs: Set<() => void>;
  readonly timer: CoalescedTimer;
}

/** The shared timers, keyed by their wall-clock due time in ms. */
const buckets = new Map<number, TimerBucket>();

/**
 * Timer coalescing: runs `run` after `delay` ms or up to `GRANULARITY_MS` later, together with all other work due then. Any number of quiesced
 * groups thus wake the CPU only once. Due times are aligned to the wall clock, so that nodes whose messages wake each other pick the same
 * ones.
 */
export const coalescedTimer = (delay: number, run: () => void): Subscription => {
  const now = Date.now();
  const at = Math.ceil((now + delay) / GRANULARITY_MS) * GRANULARITY_MS;
  const bucket = buckets.get(at) ?? createBucket(at, at - now);
  bucket.runs.add(run);
  return new Subscription(() => {
    // Cancel a timer that has no callbacks left, so that it does not keep the process alive.
    if (bucket.runs.delete(run) && bucket.runs.size === 0) cancelBucket(at, bucket);
  });
};

const createBucket = (at: number, delay: number): TimerBucket => {
  const runs = new Set<() => void>();
  const timer = new CoalescedTimer(delay, () => {
    buckets.delete(at);
    for (const run of runs) run();
  });
  const bucket = { runs, timer };
  buckets.set(at, bucket);
  return bucket;
};

const cancelBucket = (at: number, bucket: TimerBucket): void => {
  bucket.timer.unsubscribe();
  if (buckets.get(at) === bucket) buckets.delete(at);
};
