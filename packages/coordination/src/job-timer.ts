import { CLOCK_TOLERANCE_MS, RETENTION_MS } from './completed-runs.js';
import type { Schedule } from './schedule.js';
import { pause } from './signals.js';

/** The longest sleep: the wall clock may be set meanwhile. */
const MAX_SLEEP_MS = 60_000;

/** A run that is due, and for how many ms to wait for another instance that has begun it. */
interface DueRun {
  readonly due: number;
  readonly patience: number;
}

const iso = (time: number): string => new Date(time).toISOString();

/** Decides which run of a job this instance requests next, and when. Follows a clock that is set, and reports runs that a wrong date delays or skips. */
export class JobTimer {
  #due: number | undefined;
  /** By how many ms this clock is ahead of log time, if the last request was too early: no run starts before log time reaches it. */
  #ahead = 0;
  /** The newest run that the log has granted, or that others completed. */
  #last: number | undefined;
  /** The last reading of the wall clock. */
  #clock = Date.now();
  /** So that each problem is reported once. */
  #reported: { latest?: number; isLate?: boolean } = {};

  constructor(
    private readonly schedule: Schedule,
    private readonly warn: (message: string) => void,
  ) {
    this.#due = schedule.next(Date.now());
  }

  /** Resolves when the next run is due; with undefined if the schedule has ended. */
  async next(signal: AbortSignal): Promise<DueRun | undefined> {
    for (let due = this.#due; due !== undefined; due = this.#due) {
      const before = this.#clock;
      this.#clock = Date.now();
      const now = this.#clock - this.#ahead;
      if (now - due > RETENTION_MS) {
        this.warn(`skips its run of ${iso(due)}, which is more than a week ago`);
        this.#due = this.schedule.following(due, now);
      } else if (now >= due) return { due, patience: (this.schedule.next(due) ?? Number.POSITIVE_INFINITY) - now };
      else if (this.#clock < before - CLOCK_TOLERANCE_MS) this.#clockWentBack(due);
      else await pause(Math.min(due - now, MAX_SLEEP_MS), signal);
    }
    return undefined;
  }

  /** Log time reaches `due` only in `left` ms. */
  early(due: number, left: number): void {
    const now = due - left;
    this.#ahead = Date.now() - now;
    this.#due = this.#last === undefined ? this.schedule.next(now) : this.schedule.following(this.#last, now);
    if (this.#ahead <= CLOCK_TOLERANCE_MS || this.#reported.isLate) return;
    this.#reported.isLate = true;
    this.warn(`runs by log time, which is ${Math.round(this.#ahead / 1000)} s behind this clock; check the clocks with "synod clocks"`);
  }

  /** The run was refused, since the one at `latest` is recorded as done. */
  superseded(due: number, latest: number): void {
    if (this.#reported.latest === latest) return;
    this.#reported.latest = latest;
    this.warn(`skips its run of ${iso(due)} here, since that of ${iso(latest)} is done already; check the clocks of all instances`);
  }

  /** The log has granted the run, or others have it. */
  accepted(due: number): void {
    this.#last = due;
  }

  /** This instance has nothing more to do for the run. */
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
