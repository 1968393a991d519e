import type { Effects } from '../../../../actor/effect.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';

/** Max delay in ms of the timer for the state machine's next deadline. For a later deadline, the timer checks log time and is set again. */
const MAX_TIMER_DELAY_MS = 60_000;

/**
 * Schedules ticks: log entries that carry only a timestamp. Log time advances only through entries, so without commands a deadline set by
 * the state machine would never be reached.
 */
export class TickScheduler {
  #deadline: number | undefined;
  /** True if a tick, an entry that only advances log time, was already proposed for the state machine's current deadline. */
  #proposed = false;

  /** `time` returns the current log time: the timestamp that the leader would give a new entry. */
  constructor(
    private readonly effects: Pick<Effects<MultiPaxosMessage>, 'startTimer' | 'stopTimer'>,
    private readonly time: () => number,
  ) {}

  /** Sets the log time at which the state machine wants a tick; undefined for none. */
  setDeadline(deadline: number | undefined): void {
    if (deadline === this.#deadline) return;
    this.#deadline = deadline;
    this.#proposed = false;
    if (deadline === undefined) this.effects.stopTimer('tick');
    else this.#startTimerFor(deadline, this.time());
  }

  /** Returns the timestamp for a tick to propose now, if the state machine's deadline has been reached. */
  onTimer(): number | undefined {
    if (this.#deadline === undefined || this.#proposed) return undefined;
    const time = this.time();
    this.#proposed = time >= this.#deadline;
    if (this.#proposed) return time;
    this.#startTimerFor(this.#deadline, time);
    return undefined;
  }

  #startTimerFor(deadline: number, time: number): void {
    this.effects.startTimer('tick', Math.min(Math.max(1, deadline - time), MAX_TIMER_DELAY_MS), { kind: Kind.logTimeTickTimer });
  }
}
