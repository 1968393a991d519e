import { pause } from './abort-signals.js';
import { CLOCK_TOLERANCE_MS, RETENTION_MS } from './completed-runs.js';
import type { Schedule } from './schedule.js';

/** Max time to sleep before reading the wall clock again, since it may be adjusted. */
const MAX_SLEEP_MS = 60_000;

/** A run that is due, and the max time in ms to wait for another instance that has started it. */
interface DueRun {
  readonly due: number;
  readonly patience: number;
}

const iso = (time: number): string => new Date(time).toISOString();

/**
 * Decides which run of a job this instance requests next, and when. Follows adjustments of the wall clock, and reports runs that a wrong
 * date delays or skips.
 */
export class JobTimer {
  #due: number | undefined;
  /**
   * How far in ms this clock is ahead of log time, if the last request was too early. No run starts before log time reaches its due time.
   */
  #ahead = 0;
  /** The newest run that the log has granted, or that others completed. */
  #last: number | undefined;
  /** The last reading of the wall clock. */
  #clock = Date.now();
  /** Problems already logged, so that each is reported once. */
  #reported: { latest?: number; isLate?: boolean } = {};

  constructor(
    private readonly schedule: Schedule,
    private readonly warn: (message: string) => void,
  ) {
    this.#due = schedule.next(Date.now());
  }

  /** Resolves with the next run when it is due, or with undefined if the schedule has ended. */
  async next(signal: AbortSignal): Promise<DueRun | undefined> {
    for (let due = this.#due; due !== undefined; due = this.#due) {
      const before = this.#clock;
      this.#clock = Date.now();
      const now = this.#clock - this.#ahead;
      if (now - due > RETENTION_MS) {
        this.warn(`skips its run of ${iso(due)}, which was due more than a week ago`);
        this.#due = this.schedule.following(due, now);
      } else if (now >= due) return { due, patience: (this.schedule.next(due) ?? Number.POSITIVE_INFINITY) - now };
      else if (this.#clock < before - CLOCK_TOLERANCE_MS) this.#clockWentBack(due);
      else await pause(Math.min(due - now, MAX_SLEEP_MS), signal);
    }
    return undefined;
  }

  /** Reschedules after a request that came too early: log time reaches `due` only in `left` ms. */
  early(due: number, left: number): void {
    const now = due - left;
    this.#ahead = Date.now() - now;
    this.#due = this.#last === undefined ? this.schedule.next(now) : this.schedule.following(this.#last, now);
    if (this.#ahead <= CLOCK_TOLERANCE_MS || this.#reported.isLate) return;
    this.#reported.isLate = true;
    this.warn(
      `is scheduled by log time, which is ${Math.round(this.#ahead / 1000)} s behind this machine's clock. Check the clocks with "synod clocks"`,
    );
  }

  /** Warns that the run at `due` was refused because the run at `latest` is recorded as done. */
  superseded(due: number, latest: number): void {
    if (this.#reported.latest === latest) return;
    this.#reported.latest = latest;
    this.warn(
      `skips its run of ${iso(due)} on this instance, because the run of ${iso(latest)} is already done. Check the clocks of all instances`,
    );
  }

  /** Records that the run at `due` was granted to this instance or taken by another. */
  accepted(due: number): void {
    this.#last = due;
  }

  /** Schedules the next run, once this instance is finished with the run at `due`. */
  finished(due: number): void {
    // Log time may have caught up meanwhile.
    this.#ahead = 0;
    this.#due = this.schedule.following(due, Date.now());
  }

  #clockWentBack(due: number): void {
    this.warn(`is rescheduled, since the clock was set back; it was waiting for ${iso(due)}`);
    this.#ahead = 0;
    this.#last = undefined;
    this.#due = this.schedule.next(Date.now());
  }
}
