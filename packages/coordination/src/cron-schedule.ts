import { ConfigurationError, errorFrom } from '@synod/core';
import { Cron } from 'croner';

/** A cron schedule: computes when a job is due, in ms since the epoch. */
export class CronSchedule {
  readonly #cron: Cron;

  /** Throws `ConfigurationError` (`BAD_SCHEDULE`) if the pattern or the time zone is invalid, or if no date matches. */
  constructor(pattern: string, timezone: string) {
    try {
      this.#cron = new Cron(pattern, { timezone, paused: true });
      // This also validates the time zone, which the constructor does not. A schedule that has ended was due once, and stays valid.
      if ((this.#cron.nextRun() ?? this.#cron.nextRun(new Date(0))) === null) throw new Error('it is never due');
    } catch (thrown) {
      const cause = errorFrom(thrown);
      throw new ConfigurationError(
        'BAD_SCHEDULE',
        `the schedule is ${JSON.stringify(pattern)} in time zone ${JSON.stringify(timezone)}: ${cause.message.replace(/(?<!\.)\.+$/, '')}. Expected five fields, such as "0 3 * * *" for 03:00 daily, or six with seconds first`,
        { cause },
      );
    }
  }

  /** Returns the first due time after `after`, or undefined if the schedule has ended. */
  next(after: number): number | undefined {
    return this.#cron.nextRun(new Date(after))?.getTime();
  }

  /** Returns the last due time up to `time`, if there is one. */
  last(time: number): number | undefined {
    // Add 1 ms, because the library excludes a run that is due exactly at the given time.
    return this.#cron.previousRuns(1, new Date(time + 1))[0]?.getTime();
  }

  /** Returns the due time of the run that follows the one at `due`. If several runs have become due by `now`, skips to the last of them. */
  nextAfterRun(due: number, now: number): number | undefined {
    const last = this.last(now);
    return last !== undefined && last > due ? last : this.next(due);
  }
}
