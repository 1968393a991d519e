import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { type AskAgain, type Call, type CallAnswer, type CallOutcome, type CallSettled, failedOutcome, type SubmitCall } from './call.js';

/** Message from the entry role to itself: all calls of this turn have arrived. */
export interface FlushCalls {
  readonly kind: 'flush';
}
/** Message from the entry role to itself: a call's deadline has passed. */
export interface CallTooLate {
  readonly kind: 'tooLate';
}

/** Limits on pending calls and on batch size. */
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

/** A call that is in flight. */
interface InFlightCall<Details> {
  readonly batch: CallBatch;
  /** The waiting call. Undefined once its caller has been given an unknown outcome. */
  call: Call<Details> | undefined;
}

/**
 * Batches and tracks a node's calls, from their arrival until their outcomes are collected. Used by the entry role of a protocol whose
 * client is a `CallClient`.
 *
 * The calls of one turn start together, and each is answered by its deadline. If a command has no outcome by then, its caller gets an
 * unknown outcome and may ask again: late outcomes are retained, up to a limit.
 */
export class BatchedCalls<Details = unknown, Type extends string = Call['type']> {
  readonly #asked = new Map<number, InFlightCall<Details>>();
  /** Late outcomes that no caller has collected yet, oldest first. */
  readonly #unclaimed = new Map<number, CallOutcome>();
  #gathered: Call<Details>[] = [];
  /** True while a `flush` message is pending. */
  #flushes = false;
  #count = 0;
  /** The time at which the `tooLate` timer fires. */
  #wakesAt = Number.POSITIVE_INFINITY;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FlushCalls | CallTooLate | CallSettled<Details>>,
    private readonly limits: CallLimits,
    private readonly taker: CallTaker<Details, Type>,
  ) {}

  /** Number of calls without an outcome. */
  get size(): number {
    return this.#asked.size + this.#gathered.length;
  }

  /** The first call number of the oldest batch that still awaits an outcome. */
  get floor(): number {
    const [oldest] = this.#asked.values();
    return oldest?.batch.first ?? this.#count + 1;
  }

  submit({ call }: SubmitCall<Details>): void {
    if (this.size >= this.limits.callers) return this.#settle(call, { outcome: 'overloaded' });
    this.#gathered.push(call);
    this.#wakeAt(call.deadline);
    this.flushSoon();
  }

  /** Schedules a `flush` after all calls of this turn. */
  flushSoon(): void {
    if (this.#flushes || this.#gathered.length === 0) return;
    this.#flushes = true;
    this.effects.send(this.context.self, { kind: 'flush' });
  }

  /** Starts the collected calls in batches. Calls of a type that `mayBegin` rejects wait for the next `flush`. */
  flush(mayBegin: (type: Type) => boolean = () => true): void {
    this.#flushes = false;
    const types = new Map<Type, Call<Details>[]>();
    for (const call of this.#gathered) {
      const type = this.taker.typeOf(call);
      const calls = types.get(type);
      if (calls === undefined) types.set(type, [call]);
      else calls.push(call);
    }
    this.#gathered = [];
    for (const [type, calls] of types) {
      if (!mayBegin(type)) {
        this.#gathered.push(...calls);
        continue;
      }
      for (const batch of this.#batches(calls)) this.#begin(type, batch);
    }
  }

  /** Handles a retry after an unknown outcome: the caller waits for the original command. */
  again({ call, number }: AskAgain<Details>): void {
    const outcome = this.#unclaimed.get(number);
    const asked = this.#asked.get(number);
    if (outcome !== undefined) {
      this.#unclaimed.delete(number);
      return this.#settle(call, outcome);
    }
    // The outcome can no longer be determined, or another caller is already waiting for it.
    if (asked === undefined || asked.call !== undefined) return this.#settle(call, { outcome: 'unknown', number });
    asked.call = call;
    this.#wakeAt(call.deadline);
  }

  tooLate(): void {
    this.#wakesAt = Number.POSITIVE_INFINITY;
    const waits = (call: Call<Details>): boolean => {
      if (call.deadline <= this.context.now()) return false;
      this.#wakeAt(call.deadline);
      return true;
    };
    this.#gathered = this.#gathered.filter((call) => waits(call) || this.#settle(call, TOO_LATE));
    for (const [number, asked] of this.#asked) if (asked.call !== undefined && !waits(asked.call)) this.#giveUp(number, asked, asked.call);
  }

  /** Records the outcomes of a batch's calls, or of a prefix of them. */
  ended(first: number, outcomes: readonly CallOutcome[]): void {
    for (const [i, outcome] of outcomes.entries()) {
      const asked = this.#asked.get(first + i);
      if (asked === undefined) continue;
      this.#asked.delete(first + i);
      if (asked.call !== undefined) this.#settle(asked.call, outcome);
      else this.#unclaimed.set(first + i, outcome);
    }
    for (const number of this.#unclaimed.keys()) {
      if (this.#unclaimed.size <= this.limits.callers) return;
      this.#unclaimed.delete(number);
    }
  }

  /** Ends the calls of a batch whose outcomes can no longer be determined. */
  lost({ first, size }: CallBatch): void {
    for (let number = first; number < first + size; number++) {
      const call = this.#asked.get(number)?.call;
      this.#asked.delete(number);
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
      last = Math.max(last, this.#asked.get(number)?.call?.deadline ?? Number.NEGATIVE_INFINITY);
    return last;
  }

  *#batches(calls: readonly Call<Details>[]): Iterable<readonly Call<Details>[]> {
    const { batch: most, commandBytes } = this.limits;
    let batch: Call<Details>[] = [];
    let bytes = 0;
    for (const call of calls) {
      if (batch.length === most || (batch.length > 0 && bytes + call.payload.length > commandBytes)) {
        yield batch;
        batch = [];
        bytes = 0;
      }
      batch.push(call);
      bytes += call.payload.length;
    }
    yield batch;
  }

  #begin(type: Type, calls: readonly Call<Details>[]): void {
    const batch = { first: this.#count + 1, size: calls.length };
    for (const call of calls) this.#asked.set(++this.#count, { batch, call });
    this.taker.begin(type, batch, calls);
  }

  #giveUp(number: number, asked: InFlightCall<Details>, call: Call<Details>): void {
    // A query has no effect, so it can be refused regardless of its outcome.
    if (call.type === 'query') return this.ended(number, [TOO_LATE]);
    const { batch } = asked;
    // tell: it never happens only if it was not sent, or is too late
    if (this.taker.giveUp?.(batch)) return this.#beginAnew(batch);
    asked.call = undefined;
    this.#settle(call, { outcome: 'unknown', number });
  }

  /** Handles a batch that will never take effect: refuses the calls that have timed out, and queues the others for a new batch. */
  #beginAnew({ first, size }: CallBatch): void {
    for (let number = first; number < first + size; number++) {
      const call = this.#asked.get(number)?.call;
      // send: nobody was told that it never happens
      if (call === undefined || call.deadline <= this.context.now()) this.ended(number, [TOO_LATE]);
      else {
        this.#asked.delete(number);
        this.#gathered.push(call);
      }
    }
    this.flushSoon();
  }

  #wakeAt(deadline: number): void {
    if (deadline >= this.#wakesAt) return;
    this.#wakesAt = deadline;
    this.effects.startTimer('tooLate', Math.max(0, deadline - this.context.now()), { kind: 'tooLate' });
  }

  #settle(call: Call<Details>, answer: CallAnswer): void {
    this.effects.send(this.context.address('client'), { kind: 'settled', call, answer });
  }
}

const TOO_LATE = failedOutcome('refused', 'no answer in time');
