import type { QueryOptions } from '../../../replication/client-types-and-errors.js';
import type { Codec } from '../../../replication/codec.js';
import type { Settle } from '../../calls/call-completion.js';

const NO_INDEX = -1;

/** A pending call. The client creates it, and the proposer returns the same object with the outcome. It never leaves the node. */
interface Call {
  /** The call's position in the array of `PendingCalls`, for fast removal. `NO_INDEX` while the call is not pending. */
  place: number;
  /** When the call was made, on this node's clock. */
  begun: number;
  /** The encoded command or query. */
  readonly bytes: Uint8Array;
  /** When the call times out, on this node's clock. */
  readonly deadline: number;
  readonly settle: Settle;
}

// The two kinds of call share no base class, because V8 does not inline the construction of a derived class with fields.
export class CommandCall implements Call {
  place = NO_INDEX;
  begun = 0;
  /**
   * True if the command must be sent in a batch of its own. Its previous batch could not be decoded, possibly because of another command.
   */
  isAlone = false;

  constructor(
    readonly bytes: Uint8Array,
    readonly deadline: number,
    readonly settle: Settle,
  ) {}
}

export class QueryCall implements Call {
  place = NO_INDEX;
  begun = 0;

  constructor(
    readonly bytes: Uint8Array,
    readonly deadline: number,
    readonly settle: Settle,
    readonly consistency: NonNullable<QueryOptions['consistency']>,
    /** The query must be answered from a state in which all slots below this one are executed. */
    readonly atLeast = 0,
    /** The codec that decodes this query's answer, if the state machine's own codec does not apply. */
    readonly codec?: Codec<unknown>,
  ) {}
}

/** The set of pending calls. Adding and removing cost only an array access, because both happen for every command. */
export class PendingCalls {
  /** The array keeps its length, because `pop` and `push` would shrink and regrow it with every batch. */
  readonly #calls: (CommandCall | QueryCall | undefined)[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(call: CommandCall | QueryCall): void {
    call.place = this.#size;
    this.#calls[this.#size++] = call;
  }

  has(call: CommandCall | QueryCall): boolean {
    return call.place !== NO_INDEX;
  }

  /** Removes a call. Returns false if it was not pending. */
  remove(call: CommandCall | QueryCall): boolean {
    if (call.place === NO_INDEX) return false;
    const last = this.#calls[--this.#size] as CommandCall | QueryCall;
    this.#calls[this.#size] = undefined;
    if (last !== call) {
      this.#calls[call.place] = last;
      last.place = call.place;
    }
    call.place = NO_INDEX;
    return true;
  }

  removeAll(): readonly (CommandCall | QueryCall)[] {
    const calls = this.#calls.splice(0, this.#size) as (CommandCall | QueryCall)[];
    this.#size = 0;
    for (const call of calls) call.place = NO_INDEX;
    return calls;
  }
}
