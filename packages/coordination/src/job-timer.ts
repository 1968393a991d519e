import { pause } from './abort-signals.js';
import { CLOCK_TOLERANCE_MS, RETENTION_MS } from './completed-runs.js';
import type { CronSchedule } from './cron-schedule.js';

/** Max time to sleep before reading the wall clock again, since it may be adjusted. */
const MAX_SLEEP_MS = 60_000;

/** A scheduled job's run that is due. `waitMs` is the max time in ms to wait for another instance that has started the run. */
interface DueRun {
  readonly due: number;
  readonly waitMs: number;
}

const iso = (time: number): string => new Date(time).toISOString();

/**
 * Decides which run of a job this instance requests next, and when. Follows adjustments of the wall clock, and reports runs that a wrong
 * date delays or skips.
 */
export class JobTimer {
  #due: number | undefined;
  /**
   * How far in ms this machine's clock is ahead of log time (the cluster's clock), as learned when a run was refused as too early. The
   * timer waits this much longer, because no run starts before log time reaches its due time.
   */
  #clockLeadMs = 0;
  /** The due time of the job's newest run that this instance or another one has taken. */
  #lastRun: number | undefined;
  /** The previous reading of the wall clock, used to detect that the clock was set back. */
  #lastWallClock = Date.now();
  /** The clock problems that were already logged, so that each warning appears only once. */
  #reported: { latest?: number; isLate?: boolean } = {};

  constructor(
    private readonly schedule: CronSchedule,
    private readonly warn: (message: string) => void,
  ) {
    this.#due = schedule.next(Date.now());
  }

  /** True if the next run is due, or the schedule has ended. */
  get isDue(): boolean {
    return this.#due === undefined || this.#due <= Date.now();
  }

  /** Makes the last run that was due by `time` the next one. */
  rewindTo(time: number): void {
    const last = this.schedule.last(time);
    if (last !== undefined && time - last < RETENTION_MS) this.#due = last;
  }

  /** Resolves with the next run when it is due, or with undefined if the schedule has ended. */
  async awaitNextRun(signal: AbortSignal): Promise<DueRun | undefined> {
    for (let due = this.#due; due !== undefined; due = this.#due) {
      const before = this.#lastWallClock;
      this.#lastWallClock = Date.now();
      const now = this.#lastWallClock - this.#clockLeadMs;
      if (now - due > RETENTION_MS) {
        this.warn(`skips its run of ${iso(due)}, which was due more than a week ago`);
        this.#due = this.schedule.nextAfterRun(due, now);
      } else if (now >= due) return { due, waitMs: (this.schedule.next(due) ?? Number.POSITIVE_INFINITY) - now };
      else if (this.#lastWallClock < before - CLOCK_TOLERANCE_MS) this.#clockWentBack(due);
      else await pause(Math.min(due - now, MAX_SLEEP_MS), signal);
    }
    return undefined;
  }

  /**
   * Reschedules the job after the cluster refused the run at `due` as too early: the cluster's clock (log time) reaches `due` only in
   * `left` ms.
   */
  onRefusedAsEarly(due: number, left: number): void {
    const now = due - left;
    this.#clockLeadMs = Date.now() - now;
    this.#due = this.#lastRun === undefined ? this.schedule.next(now) : this.schedule.nextAfterRun(this.#lastRun, now);
    if (this.#clockLeadMs <= CLOCK_TOLERANCE_MS || this.#reported.isLate) return;
    this.#reported.isLate = true;
    this.warn(
      `is scheduled by log time, which is ${Math.round(this.#clockLeadMs / 1000)} s behind this machine's clock. Check the clocks with "synod clocks"`,
    );
  }

  /** Warns that this instance skips the job's run due at `due`, because a later run, due at `latest`, is already recorded as done. */
  onSuperseded(due: number, latest: number): void {
    if (this.#reported.latest === latest) return;
    this.#reported.latest = latest;
    this.warn(
      `skips its run of ${iso(due)} on this instance, because the run of ${iso(latest)} is already done. Check the clocks of all instances`,
    );
  }

  onAccepted(due: number): void {
    this.#lastRun = due;
  }

  onFinished(due: number): void {
    // Stop delaying runs to compensate for this machine's fast clock, because the timestamps of the replicated log may have caught up.
    this.#clockLeadMs = 0;
    this.#due = this.schedule.nextAfterRun(due, Date.now());
  }

  #clockWentBack(due: number): void {
    this.warn(`is rescheduled, since the clock was set back; it was waiting for ${iso(due)}`);
    this.#clockLeadMs = 0;
    this.#lastRun = undefined;
    this.#due = this.schedule.next(Date.now());
  }
}
