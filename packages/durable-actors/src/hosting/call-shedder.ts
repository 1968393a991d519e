import { OverloadedError } from '@synod/core';
import type { RuntimeContext } from '../context/runtime-context.js';
import { encodeFailure } from '../encoding/outcome.js';
import { isRetry, type QueuedCall, type WorkQueue } from '../turns/work-queue.js';

/** The time for which a missed deadline counts, in multiples of its call's timeout. */
const OVERLOAD_TIMEOUTS = 4;
/** The share of its timeout that a call needs besides its turn and the network, because both vary. */
const RESERVE_FRACTION = 0.1;
/** Max share of its timeout that a call is assumed to spend on the network. The measurement relies on the caller's clock. */
const MAX_TRANSIT_FRACTION = 0.5;
/** The first call that survives a stall has little time left, and may expire during its claim. */
const MAX_WASTED_CLAIMS_PER_STALL = 1;

/** A task's call has no deadline: it keeps its place until it runs. */
const isSheddable = (call: QueuedCall): boolean => call.phase !== 'started' && !call.isAnswered && call.request.fence === undefined;

/**
 * Refuses the calls of an overloaded queue that can no longer finish. Without that, the next call would always be one that is about to expire.
 *
 * A queue is overloaded if calls expire in it both before and after a turn, or keep expiring during their claims. One short deadline
 * is therefore not enough, nor is one stall, unless several actors of a class claim during it. Only real expiries prolong an overload, so
 * refusals cannot sustain themselves.
 */
export class CallShedder {
  /** By method, the time from the start of its last measured call to the reply. */
  readonly #durationsMs = new Map<string, number>();
  #measuresUntil = Number.NEGATIVE_INFINITY;
  #hasServedSinceExpiry = false;
  /** The number of measured calls that have expired during their claims since the last reply. */
  #wastedClaims = 0;
  #shedsUntil = Number.NEGATIVE_INFINITY;
  /** The longest timeout that was missed. Calls with a longer one may still fit. */
  #missedTimeoutMs = 0;

  constructor(private readonly context: RuntimeContext) {}

  /** Notes that a call has expired before its turn, on this node's clock or in log time. */
  onExpiry(call: QueuedCall, now: number): void {
    const { method, timeoutMs, fence } = call.request;
    // A call with that much time left has not expired by waiting: it is a late retry, or a clock has jumped.
    if (call.isAnswered || fence !== undefined || call.deadline - now > MAX_TRANSIT_FRACTION * timeoutMs) return;
    const until = now + OVERLOAD_TIMEOUTS * timeoutMs;
    if (now >= this.#measuresUntil) {
      this.#durationsMs.clear();
      this.#wastedClaims = 0;
    } else {
      if (call.phase === 'claimed' && call.onOutcome !== undefined) this.#onWastedClaim(method, timeoutMs, now);
      const isOverloaded = this.#hasServedSinceExpiry || this.#wastedClaims > MAX_WASTED_CLAIMS_PER_STALL;
      if (isOverloaded && (now >= this.#shedsUntil || timeoutMs >= this.#missedTimeoutMs))
        [this.#shedsUntil, this.#missedTimeoutMs] = [until, timeoutMs];
    }
    this.#measuresUntil = Math.max(this.#measuresUntil, until);
    this.#hasServedSinceExpiry = false;
  }

  onStart(call: QueuedCall): void {
    const { scheduler } = this.context;
    const startedAt = scheduler.now();
    if (startedAt >= this.#measuresUntil) return;
    call.onOutcome = () => {
      this.#durationsMs.set(call.request.method, scheduler.now() - startedAt);
      this.#hasServedSinceExpiry = true;
      this.#wastedClaims = 0;
    };
  }

  /** Also reaches the calls that would expire before they are next. */
  shedLateCalls(queue: WorkQueue): void {
    const now = this.context.scheduler.now();
    if (now < this.#shedsUntil) queue.removeCalls((call) => this.shedIfLate(call, now));
  }

  /** Returns true if it has answered the call. */
  shedIfLate(call: QueuedCall, now: number): boolean {
    if (!isSheddable(call) || !this.#isLate(call, now)) return false;
    const { context } = this;
    const problem = `${call.request.actor} on node ${context.self} is overloaded, and could not finish the call before its deadline`;
    context.countMetric('shed.calls');
    // An earlier attempt of a retry may have committed. Its caller tries again.
    // Spec rule "reply: it is a first attempt"
    call.reply(isRetry(call) ? 'declined' : 'unlogged', encodeFailure(new OverloadedError(problem)));
    return true;
  }

  /** If a claim is wasted despite shedding, the estimate is too low. It rises only by a step, because the claim may have met a stall. */
  #onWastedClaim(method: string, timeoutMs: number, now: number): void {
    this.#wastedClaims++;
    if (now < this.#shedsUntil) this.#durationsMs.set(method, (this.#durationsMs.get(method) ?? 0) + RESERVE_FRACTION * timeoutMs);
  }

  /** A call that has hardly waited is never late, which corrects an estimate that is too high. */
  #isLate({ request: { method, timeoutMs, startBy }, deadline, phase }: QueuedCall, now: number): boolean {
    if (now >= this.#shedsUntil || timeoutMs > this.#missedTimeoutMs) return false;
    const reserveMs = RESERVE_FRACTION * timeoutMs;
    // The next call is always close to the limit. If the same one applied after its claim, every claim would be wasted.
    const turnMs = phase === 'claimed' ? reserveMs / 2 : (this.#durationsMs.get(method) ?? 0) + reserveMs;
    // `deadline` counts from the arrival of the request, and a client's log time lags by the delay of a reply.
    const transitMs = startBy === undefined ? 0 : Math.max(0, deadline - now - (startBy - this.context.store.logTime));
    const neededMs = turnMs + Math.min(transitMs, MAX_TRANSIT_FRACTION * timeoutMs);
    return deadline - now < Math.min(neededMs, timeoutMs - reserveMs);
  }
}
