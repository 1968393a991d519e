import type { CommandCall } from '../messages/calls.js';
import type { QueueStatus } from '../messages.js';

/** Time in ms after the last missed deadline for which the group counts as overloaded. */
const OVERLOADED_MS = 10_000;
/** Time in ms for which the leader's estimate of the wait is valid. */
const STATUS_TTL_MS = 500;
/** Allows for the error of estimates, and for the time by which a proposal deadline precedes its caller's. */
const MARGIN_FACTOR = 1.5;
/** A command that has been unsent for this time in ms is waiting for capacity. */
const MIN_QUEUED_MS = 100;

/**
 * A proposer's view of its group's load. After a call has really missed its deadline, it estimates which unsent commands would finish too
 * late. (`RULES.md` §4.11)
 */
export class OverloadDetector {
  #waitMs = 0;
  #statusAt = Number.NEGATIVE_INFINITY;
  #overloadedUntil = Number.NEGATIVE_INFINITY;
  /** The longest timeout in ms that was not enough. No estimate applies to calls with a longer one. */
  #missedTimeoutMs = 0;
  /** When a call last expired while the group was silent. */
  #silentAt = Number.NEGATIVE_INFINITY;

  /** `repliedAt` returns the time of the group's last reply. */
  constructor(private readonly repliedAt: () => number) {}

  onQueueStatus({ waitMs }: QueueStatus, now: number): void {
    this.#waitMs = waitMs;
    this.#statusAt = now;
  }

  /** Returns the time in ms that the leader expects a new batch to take, or 0 if it has no backlog. */
  leaderWaitMs(now: number): number {
    return now < this.#statusAt + STATUS_TTL_MS ? this.#waitMs : 0;
  }

  isOverloaded(now: number): boolean {
    return now < this.#overloadedUntil;
  }

  /** Records calls that have failed for lack of time. Returns false if the group has been silent, and so is unavailable instead. */
  onMissed(calls: readonly CommandCall[], now: number): boolean {
    if (now >= Math.max(this.repliedAt(), this.#statusAt) + STATUS_TTL_MS) {
      this.#silentAt = now;
      return false;
    }
    if (!this.isOverloaded(now)) this.#missedTimeoutMs = 0;
    for (const call of calls) {
      if (timeoutOf(call) < this.#missedTimeoutMs) continue;
      this.#missedTimeoutMs = timeoutOf(call);
      this.#overloadedUntil = now + OVERLOADED_MS;
    }
    return true;
  }

  /** True if the call began before the end of an outage, and so lost its time there rather than in a queue. */
  isDelayedByOutage({ begun }: CommandCall): boolean {
    return begun < this.#silentAt + STATUS_TTL_MS;
  }

  /** True if a call with at least as much time as this one has recently missed its deadline. */
  maySkip(call: CommandCall, now: number): boolean {
    return this.isOverloaded(now) && timeoutOf(call) <= this.#missedTimeoutMs;
  }

  /**
   * True if the command would finish too late. `inFlightMs` is the age of the oldest batch in flight. It reveals a queue on this node's own
   * link, but may also be mere latency, so it counts only for a command that had to wait.
   */
  isTooLate(call: CommandCall, inFlightMs: number, now: number): boolean {
    const neededMs = Math.max(this.leaderWaitMs(now), now - call.begun >= MIN_QUEUED_MS ? MARGIN_FACTOR * (inFlightMs + MIN_QUEUED_MS) : 0);
    return this.maySkip(call, now) && call.deadline - now < neededMs;
  }
}

const timeoutOf = ({ begun, deadline }: CommandCall): number => Math.round(deadline - begun);
