import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { CommandCall } from '../messages/calls.js';
import type { MultiPaxosMessage, SettleCalls } from '../messages.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import { BatchLinger } from './batch-linger.js';
import { COMMAND_OVERHEAD_BYTES, CommandQueue } from './command-queue.js';
import type { Batch, InFlightBatches } from './in-flight-batches.js';
import type { OverloadDetector } from './overload-detector.js';

/** While commands are slow, the leader limits a batch's size. A burst of calls is split only if it exceeds that by this factor. */
const MAX_UNSPLIT_FACTOR = 3;
/** Max difference in ms between the deadlines in a batch that may have to wait, because the earliest one applies to all its commands. */
const MAX_DEADLINE_SPREAD_MS = 250;

/** The outcome reported to the caller of a command that timed out without having any effect. */
const TOO_LATE = { status: 'refused', reason: 'no leader accepted the command in time' } as const;
const OVERLOADED = {
  status: 'refused',
  reason: `${TOO_LATE.reason}, because the group is overloaded. Reduce the load, or retry after a delay`,
  isShed: true,
} as const;

/** Like `OVERLOADED`, for a command that an outage has delayed. Later ones may have been sent in its place. */
const SHED_AFTER_OUTAGE = { ...TOO_LATE, isShed: true } as const;

/** Sends a new batch. `mayWait` is true if the batch should pass through the leader's queue. */
export type SendBatch = (batch: Batch, mayWait: boolean) => void;

/**
 * Decides on a session's commands that are not in flight: when they are sent, in which batches, and which are refused for lack of time.
 * None of them has had an effect. (`RULES.md` §4.11)
 */
export class CommandDispatcher {
  /** The leader's limit on the size of batches, which is lower than the option while commands are slow. */
  slowBatchBytes = Number.POSITIVE_INFINITY;
  readonly #queue: CommandQueue;
  /** The commands that were given up under overload. They fail only at their deadline, which also slows callers that retry at once. */
  readonly #skipped: CommandQueue;
  readonly #linger: BatchLinger;

  constructor(
    private readonly context: ActorContext,
    effects: Effects<MultiPaxosMessage>,
    private readonly options: Pick<MultiPaxosOptions, 'queue' | 'batchBytes' | 'window'>,
    private readonly overload: OverloadDetector,
    private readonly settle: SettleCalls,
    private readonly send: SendBatch,
  ) {
    this.#queue = new CommandQueue(options.queue);
    this.#skipped = new CommandQueue(options.queue);
    this.#linger = new BatchLinger(context, effects);
  }

  get hasQueued(): boolean {
    return this.#queue.length > 0;
  }

  /** True if a caller waits for a command that is queued or skipped. */
  get isBusy(): boolean {
    return this.#queue.length > 0 || this.#skipped.length > 0;
  }

  add(calls: readonly CommandCall[]): void {
    const count = this.#queue.add(calls);
    if (count < calls.length)
      this.settle(calls.slice(count), {
        status: 'overloaded',
        reason: `${this.#queue.length} commands are already queued in the proposer`,
      });
  }

  /** Packs queued commands into batches, as far as `inFlight` has capacity, and sends them. The queue must not be empty. */
  dispatch(inFlight: InFlightBatches, now: number): void {
    if (this.#linger.shouldLinger(this.#queue.length, inFlight.commands)) return;
    const { batchBytes, window } = this.options;
    const isOverloaded = this.overload.isOverloaded(now);
    if (!inFlight.hasCapacity(window.bytes, isOverloaded) || (isOverloaded && !this.#skipLate(inFlight.pendingMs(now), now))) return;
    const isSplit = this.slowBatchBytes < batchBytes && this.#queue.bytes > MAX_UNSPLIT_FACTOR * this.slowBatchBytes;
    // The leader's queue keeps these batches in order, and out of the log until there is time for them.
    const mayWait = isSplit || isOverloaded || this.overload.leaderWaitMs(now) > 0;
    let unsplitBytes = 0;
    do {
      const calls = this.#queue.takeBatch(
        isSplit ? this.slowBatchBytes : batchBytes,
        mayWait ? MAX_DEADLINE_SPREAD_MS : Number.POSITIVE_INFINITY,
      );
      this.context.meter?.size('batch', calls.length);
      const batch = inFlight.add(calls);
      batch.isContinuation = mayWait && unsplitBytes > 0;
      unsplitBytes += batch.payload.length + COMMAND_OVERHEAD_BYTES * calls.length;
      if (unsplitBytes >= batchBytes) unsplitBytes = 0;
      this.send(batch, mayWait);
    } while (this.#queue.length > 0 && inFlight.hasCapacity(window.bytes, isOverloaded));
    this.#linger.onBatchSent();
  }

  onLingerTimer(): void {
    this.#linger.onTimer();
  }

  /**
   * Takes the calls of a batch that expired without an effect. It expired by the leader's timestamps, which may run ahead of this node's
   * clock, so the calls that have time left are queued again.
   */
  requeue(calls: readonly CommandCall[], now: number): void {
    // Under overload, a few ms are not worth running a command after later ones.
    const hasTime = (call: CommandCall): boolean => call.deadline > now + (this.overload.maySkip(call, now) ? MAX_DEADLINE_SPREAD_MS : 0);
    this.#queue.prepend(calls.filter(hasTime));
    // If the others were resent, they would expire again and again until the next periodic deadline check.
    this.#refuseLate(
      calls.filter((call) => !hasTime(call)),
      now,
    );
  }

  refuse(matches: (call: CommandCall) => boolean, settlement: Parameters<SettleCalls>[1]): void {
    const refused = this.#queue.remove(matches);
    if (refused.length > 0) this.settle(refused, settlement);
  }

  /** Fails those of the calls that are queued or skipped. */
  withdraw(calls: ReadonlySet<CommandCall>, settlement: Parameters<SettleCalls>[1]): void {
    const withdrawn = [this.#queue, this.#skipped].flatMap((queue) => queue.remove((call) => calls.has(call)));
    if (withdrawn.length > 0) this.settle(withdrawn, settlement);
  }

  /** Refuses the calls whose deadline has passed. */
  giveUp(now: number): void {
    const isDue = ({ deadline }: CommandCall): boolean => deadline <= now;
    this.#refuseLate(this.#queue.remove(isDue), now);
    this.#shed(this.#skipped.remove(isDue));
  }

  /**
   * Skips the queued commands that would finish too late, if another can be sent in their place. Otherwise returns false, and all keep
   * waiting, because the estimate may still improve.
   */
  #skipLate(inFlightMs: number, now: number): boolean {
    const isTooLate = (call: CommandCall): boolean => this.overload.isTooLate(call, inFlightMs, now);
    if (!this.#queue.some((call) => !isTooLate(call))) return false;
    this.#refuseLate(this.#queue.remove(isTooLate), now);
    return true;
  }

  /** Gives up calls that have too little time left. */
  #refuseLate(calls: readonly CommandCall[], now: number): void {
    if (calls.length === 0) return;
    const isOverloaded = this.overload.onMissed(calls, now) || this.overload.isOverloaded(now);
    const early = calls.filter(({ deadline }) => deadline > now);
    const due = [...calls.filter(({ deadline }) => deadline <= now), ...early.slice(this.#skipped.add(early))];
    if (isOverloaded) this.#shed(due);
    else if (due.length > 0) this.settle(due, TOO_LATE);
  }

  #shed(calls: readonly CommandCall[]): void {
    const delayed = calls.filter((call) => this.overload.isDelayedByOutage(call));
    const others = calls.filter((call) => !this.overload.isDelayedByOutage(call));
    if (delayed.length > 0) this.settle(delayed, SHED_AFTER_OUTAGE);
    if (others.length > 0) this.settle(others, OVERLOADED);
  }
}
