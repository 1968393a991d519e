import type { QueryOptions } from '../../../replication/client-types-and-errors.js';
import type { Codec } from '../../../replication/codec.js';
import type { Settle } from '../../calls/call-completion.js';

/** The `place` of a call that is not pending. */
export const NO_INDEX = -1;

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
