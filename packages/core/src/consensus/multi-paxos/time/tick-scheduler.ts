import type { Effects } from '../../../actor/effect.js';
import type { MultiPaxosMessage } from '../messages.js';

/** Max timer delay in ms, after which the clock is checked again. */
const MAX_TIMER_DELAY_MS = 60_000;

/**
 * Schedules ticks: log entries that carry only the time. Log time advances only through entries, so without commands the state machine
 * would never reach its deadline.
 */
export class TickScheduler {
  #deadline: number | undefined;
  /** True if a tick was already proposed for the current deadline. */
  #proposed = false;

  /** `time` returns the current log time. */
  constructor(
    private readonly effects: Pick<Effects<MultiPaxosMessage>, 'startTimer' | 'stopTimer'>,
    private readonly time: () => number,
  ) {}

  /** Sets the log time at which the state machine wants a tick; undefined for none. */
  want(deadline: number | undefined): void {
    if (deadline === this.#deadline) return;
    this.#deadline = deadline;
    this.#proposed = false;
    if (deadline === undefined) this.effects.stopTimer('tick');
    else this.#waitFor(deadline, this.time());
  }

  /** Called by the timer. Returns the time of the tick to propose now, if the deadline has been reached. */
  due(): number | undefined {
    if (this.#deadline === undefined || this.#proposed) return undefined;
    const time = this.time();
    this.#proposed = time >= this.#deadline;
    if (this.#proposed) return time;
    this.#waitFor(this.#deadline, time);
    return undefined;
  }

  #waitFor(deadline: number, time: number): void {
    this.effects.startTimer('tick', Math.min(Math.max(1, deadline - time), MAX_TIMER_DELAY_MS), { kind: 'tickTimer' });
  }
}
