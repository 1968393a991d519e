import { asyncScheduler, Subscription } from 'rxjs';

/** ms: the moments at which long delays end are so far apart. */
const APART = 1000;
/** ms: what a timer of the platform can count. After a longer delay it would end at once. */
const LONGEST = 2 ** 31 - 1;

/** Calls `run` once after `delay` ms, even if the delay exceeds the range of a platform timer. */
export const platformTimer = (delay: number, run: () => void): Subscription =>
  asyncScheduler.schedule(
    function (remaining = 0) {
      if (remaining > LONGEST) this.schedule(remaining - LONGEST, Math.min(remaining - LONGEST, LONGEST));
      else run();
    },
    Math.min(delay, LONGEST),
    delay,
  );

/** What ends at one moment. */
interface Moment {
  readonly runs: Set<() => void>;
  readonly timer: Subscription;
}

/** By the wall clock, in ms. */
const moments = new Map<number, Moment>();

/**
 * Runs work after `delay` ms or up to `APART` later, together with all that ends then: groups at rest, however many, wake the processor once.
 * The moments are those of the wall clock, so that nodes whose messages wake each other choose the same ones.
 */
export const afterLong = (delay: number, run: () => void): Subscription => {
  const now = Date.now();
  const at = Math.ceil((now + delay) / APART) * APART;
  const moment = moments.get(at) ?? begin(at, at - now);
  moment.runs.add(run);
  return new Subscription(() => {
    // Without anything to run, the timer must not keep the process from ending.
    if (moment.runs.delete(run) && moment.runs.size === 0) end(at, moment);
  });
};

const begin = (at: number, delay: number): Moment => {
  const runs = new Set<() => void>();
  const timer = platformTimer(delay, () => {
    moments.delete(at);
    for (const run of runs) run();
  });
  const moment = { runs, timer };
  moments.set(at, moment);
  return moment;
};

const end = (at: number, moment: Moment): void => {
  moment.timer.unsubscribe();
  if (moments.get(at) === moment) moments.delete(at);
};
