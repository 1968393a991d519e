import type { ActivationParts } from '../claims/claim-keeper.js';
import type { OutgoingMessage } from '../store/commands.js';

const isDelayedTimer = ({ delayMs, dueAt, timeoutMs }: OutgoingMessage): boolean =>
  delayMs !== undefined && (dueAt ?? timeoutMs) === undefined;

/**
 * The store counts a timer's delay from the commit, whose log time can precede an estimated `ctx.now`, as after a leader change or on a
 * fast path. So unless the log has reached `ctx.now`, an actor's timers get dates, as far as that keeps those of equal delay in order.
 */
export class TimerDates {
  /** The log time from which the last dates under a claim were counted. */
  #lastStart = 0;
  /** True if a commit in flight may have a timer without a date, which a later timer with a date would overtake. */
  #isDelayInFlight = false;

  constructor(private readonly parts: Pick<ActivationParts, 'context' | 'pipeline'>) {}

  /** Returns the messages for the next commit. `now` is the turn's time, if its method has read it. */
  assign(outgoing: OutgoingMessage[], now: number | undefined, hasClaim: boolean): OutgoingMessage[] {
    if (!outgoing.some(isDelayedTimer)) return outgoing;
    const { context, pipeline } = this.parts;
    const { time, turnTime } = context.replica.tables;
    // Without a claim, the store refuses a time that is ahead of `turnTime`.
    const minStart = hasClaim ? Math.max(now ?? 0, this.#lastStart) : turnTime > time ? (now ?? 0) : 0;
    this.#isDelayInFlight = minStart <= time || (this.#isDelayInFlight && !pipeline.isEmpty);
    if (this.#isDelayInFlight) return outgoing;
    const start = Math.max(minStart, context.store.claimClock.expected());
    if (hasClaim) this.#lastStart = start;
    return outgoing.map((each) => (isDelayedTimer(each) ? { ...each, dueAt: start + (each.delayMs as number) } : each));
  }
}
