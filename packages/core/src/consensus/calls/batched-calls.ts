import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import {
  type Call,
  type CallAnswer,
  type CallOutcome,
  type CallSettled,
  failedOutcome,
  type RetryCall,
  type SubmitCall,
} from './call-messages.js';

/**
 * Message that the role which accepts the client's calls sends to itself, to start the queued calls in batches. It waits in the mailbox
 * behind the calls that arrived together, so they can share a batch.
 */
export interface FlushCalls {
  readonly kind: 'flush';
}
/** Timer message for the role that receives the client's calls: a call's deadline has passed. */
export interface CallTooLate {
  readonly kind: 'tooLate';
}

/** Limits on how many client calls (commands and queries) may be pending on a node, and on the size of a batch of them. */
export interface CallLimits {
  /** Max number of calls that wait for an outcome. */
  readonly callers: number;
  /** Max number of calls in a batch. */
  readonly batch: number;
  /** Max payload bytes in a batch. A single larger call forms its own batch. */
  readonly commandBytes: number;
}

/** A batch of started calls, as a range of call numbers. */
export interface CallBatch {
  readonly first: number;
  readonly size: number;
}

/** The protocol's hooks for processing batches of calls. */
export interface CallTaker<Details, Type extends string> {
  /** Returns the batching key of a call. Only calls of the same type share a batch. */
  typeOf(call: Call<Details>): Type;
  begin(type: Type, batch: CallBatch, calls: readonly Call<Details>[]): void;
  /**
   * Called when a command of this batch times out. Returns true if the protocol has dropped the batch, and none of it has taken effect or
   * ever will.
   */
  giveUp?(batch: CallBatch): boolean;
}

/**
 * Max bytes of commands that a node without a replica has in flight. The others stay queued, so that they can still be refused when a
 * replica reports full memory.
 */
const MAX_REMOTE_BYTES_IN_FLIGHT = 2 * 1024 * 1024;

interface InFlightCall<Details> {
  readonly batch: CallBatch;
  /** The waiting call. Undefined once its caller has been given an unknown outcome. */
  call: Call<Details> | undefined;
  /** The call's share of `MAX_REMOTE_BYTES_IN_FLIGHT`. 0 for a query, and for a command that has timed out or stalled. */
  countedBytes: number;
}

/**
 * Batches and tracks a node's calls, from their arrival until their outcomes are collected. Used by the role that receives the calls of a
 * `CallClient` (the protocol's entry role).
 *
 * Calls that arrive together start together, and each is answered by its deadline. If a command has no outcome by then, its caller gets an
 * unknown outcome and may ask again: late outcomes are retained, up to a limit.
 */
export class BatchedCalls<Details = unknown, Type extends string = Call['type']> {
  readonly #inFlight = new Map<number, InFlightCall<Details>>();
  /** Outcomes that arrived after their caller had timed out, by call number, oldest first. Kept so that a retry can collect them. */
  readonly #unclaimed = new Map<number, CallOutcome>();
  #queued: Call<Details>[] = [];
  #isFlushPending = false;
  #lastNumber = 0;
  /** The sum of `countedBytes` over the calls in flight. */
  #bytesInFlight = 0;
  /** True if the last flush left commands queued because of `MAX_REMOTE_BYTES_IN_FLIGHT`. */
  #isThrottled = false;
  /** The call deadline for which the timeout timer (`CallTooLate`) is currently set, or infinity if it is not set. */
  #timerDeadline = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FlushCalls | CallTooLate | CallSettled<Details>>,
    private readonly limits: CallLimits,
    private readonly taker: CallTaker<Details, Type>,
  ) {}

  /** Number of calls without an outcome. */
  get size(): number {
    return this.#inFlight.size + this.#queued.length;
  }

  /**
   * The lowest call number that may still need an outcome: the first of the oldest unfinished batch. Outcomes below it may be discarded.
   */
  get floor(): number {
    const [oldest] = this.#inFlight.values();
    return oldest?.batch.first ?? this.#lastNumber + 1;
  }

  submit({ call }: SubmitCall<Details>): void {
    if (this.size >= this.limits.callers) return this.#settle(call, { outcome: 'overloaded' });
    this.#queued.push(call);
    this.#armTimer(call.deadline);
    this.flushSoon();
  }

  /** Schedules a `flush` behind the messages already queued, so that calls that arrived together share a batch. */
  flushSoon(): void {
    if (this.#isFlushPending || this.#queued.length === 0) return;
    this.#isFlushPending = true;
    this.effects.send(this.context.self, { kind: 'flush' });
  }

  /** Groups the queued client calls into batches by type, and hands them to the protocol. Types that `mayBegin` rejects stay queued. */
  flush(mayBegin: (type: Type) => boolean = () => true): void {
    this.#isFlushPending = false;
    const types = new Map<Type, Call<Details>[]>();
    for (const call of this.#queued) {
      if (this.#refuseIfMemoryFull(call)) continue;
      const type = this.taker.typeOf(call);
      const calls = types.get(type);
      if (calls === undefined) types.set(type, [call]);
      else calls.push(call);
    }
    this.#queued = [];
    this.#isThrottled = false;
    for (const [type, calls] of types) {
      if (!mayBegin(type)) {
        this.#queued.push(...calls);
        continue;
      }
      for (const batch of this.#splitIntoBatches(calls))
        if (this.#bytesInFlight >= MAX_REMOTE_BYTES_IN_FLIGHT && batch[0]?.memoryCheck?.replicas.areAllRemote()) {
          this.#isThrottled = true;
          this.#queued.push(...batch);
        } else this.#startBatch(type, batch);
    }
  }

  /**
   * Withdraws a batch that the protocol has not sent, if the memory of a replica is full and the batch may grow the state. Returns true in
   * that case: the protocol must drop the batch, and its calls are refused or batched again. It is also withdrawn if its `receiver` is
   * full, while the reports of the other replicas are pending.
   * @internal
   */
  withdrawIfMemoryFull(batch: CallBatch, receiver: string): boolean {
    for (let number = batch.first; number < batch.first + batch.size; number++) {
      const call = this.#inFlight.get(number)?.call;
      if (call === undefined || (fullNodesFor(call) === undefined && !call.memoryCheck?.replicas.awaitsReportsBeside(receiver))) continue;
      this.#requeueOrRefuse(batch);
      return true;
    }
    return false;
  }

  /**
   * Stops counting a batch whose receiver does not respond against the limit of bytes in flight, so that later commands can go elsewhere.
   * @internal
   */
  markStalled({ first, size }: CallBatch): void {
    for (let number = first; number < first + size; number++) {
      const inFlight = this.#inFlight.get(number);
      if (inFlight !== undefined) this.#releaseBytes(inFlight);
    }
  }

  /**
   * Handles a caller's retry of a command that timed out: returns the original command's outcome or waits for it, without running it again.
   */
  retryCall({ call, number }: RetryCall<Details>): void {
    const outcome = this.#unclaimed.get(number);
    const inFlight = this.#inFlight.get(number);
    if (outcome !== undefined) {
      this.#unclaimed.delete(number);
      return this.#settle(call, outcome);
    }
    // Answer the retry with "unknown" if the original command is no longer tracked, or if another caller is already waiting for it.
    if (inFlight === undefined || inFlight.call !== undefined) return this.#settle(call, { outcome: 'unknown', number });
    inFlight.call = call;
    this.#armTimer(call.deadline);
  }

  onDeadline(): void {
    this.#timerDeadline = Number.POSITIVE_INFINITY;
    const isWaiting = (call: Call<Details>): boolean => {
      if (call.deadline <= this.context.now()) return false;
      this.#armTimer(call.deadline);
      return true;
    };
    this.#queued = this.#queued.filter((call) => isWaiting(call) || this.#settle(call, TOO_LATE));
    for (const [number, inFlight] of this.#inFlight)
      if (inFlight.call !== undefined && !isWaiting(inFlight.call)) this.#expireCalls(number, inFlight, inFlight.call);
  }

  /**
   * Delivers the outcomes of consecutive calls, numbered from `first`, to their callers. Keeps those of timed-out callers for a later
   * retry.
   */
  settleCalls(first: number, outcomes: readonly CallOutcome[]): void {
    for (const [i, outcome] of outcomes.entries()) {
      const inFlight = this.#inFlight.get(first + i);
      if (inFlight === undefined) continue;
      this.#inFlight.delete(first + i);
      this.#releaseBytes(inFlight);
      if (inFlight.call !== undefined) this.#settle(inFlight.call, outcome);
      else this.#unclaimed.set(first + i, outcome);
    }
    for (const number of this.#unclaimed.keys()) {
      if (this.#unclaimed.size <= this.limits.callers) return;
      this.#unclaimed.delete(number);
    }
  }

  /** Stops tracking a batch whose outcomes can no longer be determined, and reports an unknown outcome to each waiting caller. */
  abandonBatch({ first, size }: CallBatch): void {
    for (let number = first; number < first + size; number++) {
      const call = this.#remove(number);
      if (call !== undefined) this.#settle(call, { outcome: 'unknown', number });
    }
  }

  /** Returns true if a caller still waits for a call of this batch. */
  isAwaited(batch: CallBatch): boolean {
    return this.awaitedUntil(batch) > Number.NEGATIVE_INFINITY;
  }

  /** Returns the latest deadline among the batch's waiting callers, or -Infinity if there are none. */
  awaitedUntil({ first, size }: CallBatch): number {
    let last = Number.NEGATIVE_INFINITY;
    for (let number = first; number < first + size; number++)
      last = Math.max(last, this.#inFlight.get(number)?.call?.deadline ?? Number.NEGATIVE_INFINITY);
    return last;
  }

  *#splitIntoBatches(calls: readonly Call<Details>[]): Iterable<readonly Call<Details>[]> {
    const { batch: maxCalls, commandBytes } = this.limits;
    let batch: Call<Details>[] = [];
    let bytes = 0;
    for (const call of calls) {
      if (batch.length === maxCalls || (batch.length > 0 && bytes + call.payload.length > commandBytes)) {
        yield batch;
        batch = [];
        bytes = 0;
      }
      batch.push(call);
      bytes += call.payload.length;
    }
    yield batch;
  }

  #startBatch(type: Type, calls: readonly Call<Details>[]): void {
    const batch = { first: this.#lastNumber + 1, size: calls.length };
    for (const call of calls) {
      const countedBytes = call.type === 'command' ? call.payload.length : 0;
      this.#inFlight.set(++this.#lastNumber, { batch, call, countedBytes });
      this.#bytesInFlight += countedBytes;
    }
    this.taker.begin(type, batch, calls);
  }

  /** Stops tracking a call. Returns it if its caller is still waiting. */
  #remove(number: number): Call<Details> | undefined {
    const inFlight = this.#inFlight.get(number);
    if (inFlight === undefined) return undefined;
    this.#inFlight.delete(number);
    this.#releaseBytes(inFlight);
    return inFlight.call;
  }

  #releaseBytes(inFlight: InFlightCall<Details>): void {
    this.#bytesInFlight -= inFlight.countedBytes;
    inFlight.countedBytes = 0;
    if (this.#isThrottled) this.flushSoon();
  }

  #refuseIfMemoryFull(call: Call<Details>): boolean {
    const fullNodes = fullNodesFor(call);
    if (fullNodes !== undefined) this.#settle(call, { outcome: 'overloaded', fullNodes });
    return fullNodes !== undefined;
  }

  #expireCalls(number: number, inFlight: InFlightCall<Details>, call: Call<Details>): void {
    // A timed-out query changes no state, so it is safe to report that it had no effect even if it is still executed later.
    if (call.type === 'query') return this.settleCalls(number, [TOO_LATE]);
    const { batch } = inFlight;
    // Report "no effect" to the caller only if the protocol guarantees that the batch will never execute. Otherwise the outcome is unknown.
    // Spec rule "tell: it never happens only if it was not sent, or is too late"
    if (this.taker.giveUp?.(batch)) return this.#requeueOrRefuse(batch);
    this.#releaseBytes(inFlight);
    inFlight.call = undefined;
    this.#settle(call, { outcome: 'unknown', number });
  }

  /** Handles a batch that will never take effect: refuses the calls that have timed out, and queues the others for a new batch. */
  #requeueOrRefuse({ first, size }: CallBatch): void {
    for (let number = first; number < first + size; number++) {
      const call = this.#inFlight.get(number)?.call;
      // Refuse the calls that have timed out, and queue only the others again, so that a call reported as having no effect is never sent.
      // Spec rule "send: nobody was told that it never happens"
      if (call === undefined || call.deadline <= this.context.now()) this.settleCalls(number, [TOO_LATE]);
      else {
        this.#remove(number);
        this.#queued.push(call);
      }
    }
    this.flushSoon();
  }

  #armTimer(deadline: number): void {
    if (deadline >= this.#timerDeadline) return;
    this.#timerDeadline = deadline;
    this.effects.startTimer('tooLate', Math.max(0, deadline - this.context.now()), { kind: 'tooLate' });
  }

  #settle(call: Call<Details>, answer: CallAnswer): void {
    this.effects.send(this.context.address('client'), { kind: 'settled', call, answer });
  }
}

/** Returns the replicas whose full memory forbids sending this call; undefined if it may be sent. */
const fullNodesFor = ({ memoryCheck, payload }: Pick<Call, 'memoryCheck' | 'payload'>): readonly string[] | undefined => {
  const nodes = memoryCheck?.replicas.fullNodes();
  return nodes !== undefined && nodes.length > 0 && memoryCheck?.refuses(payload) ? nodes : undefined;
};

const TOO_LATE = failedOutcome('refused', 'no answer in time');
