import * as fields from '../../encoding/field-codecs.js';
import { indexesThatFit } from '../../replication/select-by-size.js';
import type { ReplicaMemoryCheck } from './replica-memory-check.js';

/** The final outcome of a command or query. */
export interface CallOutcome {
  /**
   * The kind of outcome:
   * - `done`: `value` is the encoded result;
   * - `failed`: the state machine's `query` threw;
   * - `refused`: the call had no effect, and never will;
   * - `invalid`: no node can decode the call;
   * - `withheld`: the call was executed, but its result is too large for a message;
   * - `lost`: the replicas no longer record whether the call was executed.
   *
   * Only for a replicated value in format 8, because earlier releases cannot decode them:
   * - `exact`: like `done`, for a result that MessagePack would alter;
   * - `threw`: the command or query threw, and was rolled back;
   * - `unkept`: the command stored something that is not data, and was rolled back.
   */
  readonly outcome: (typeof OUTCOMES)[number];
  /** The result, or the reason in UTF-8. */
  readonly value: Uint8Array;
}

const OUTCOMES = ['done', 'failed', 'refused', 'withheld', 'invalid', 'lost', 'exact', 'threw', 'unkept'] as const;

/** The codec of a list of outcomes. */
export const outcomesField = fields.list(fields.structure<CallOutcome>({ outcome: fields.oneOf(...OUTCOMES), value: fields.blob }), 5);

const utf8 = new TextEncoder();

/** Builds an unsuccessful outcome with its reason. */
export const failedOutcome = (outcome: Exclude<CallOutcome['outcome'], 'done' | 'exact'>, reason: string): CallOutcome => ({
  outcome,
  value: utf8.encode(reason),
});

/** Fits outcomes into a message with capacity for `maxBytes` bytes of results. Results that do not fit are withheld, largest first. */
export const withinBytes = (outcomes: readonly CallOutcome[], maxBytes: number): readonly CallOutcome[] => {
  const fit = indexesThatFit(
    outcomes.map(({ value }) => value.length),
    maxBytes,
  );
  return outcomes.map((one, i) => {
    if (fit.has(i)) return one;
    // Replace a result that is too large with `withheld` (executed, but no result). For any other outcome drop only the error text, because
    // `withheld` would report a refused call as executed.
    return one.outcome === 'done' || one.outcome === 'exact' ? WITHHELD : { ...one, value: new Uint8Array(0) };
  });
};

const WITHHELD = failedOutcome('withheld', 'executed, but the result is too large to be told');

/** What the client gets back for a call from the protocol's local actor: a final outcome, a refusal due to overload, or "unknown". */
export type CallAnswer =
  | CallOutcome
  /** `fullNodes` are the replicas whose full memory is the reason. Without them, too many calls are pending. */
  | { readonly outcome: 'overloaded'; readonly fullNodes?: readonly string[] }
  /** The call may have taken effect, or may still do so. A retry passes `number` in `RetryCall` to get the outcome. */
  | { readonly outcome: 'unknown'; readonly number: number };

/** A pending call. The client creates it, and gets the same object back with the answer. It never leaves the node. */
export interface Call<Details = unknown> {
  readonly type: 'command' | 'query';
  /** The encoded command or query. */
  readonly payload: Uint8Array;
  /** Protocol-specific metadata of the call. */
  readonly details: Details;
  /** When the call times out, in ms on this node's clock. An abort lowers it. */
  deadline: number;
  /** @internal Set for a command. */
  readonly memoryCheck?: ReplicaMemoryCheck | undefined;
  settle(answer: CallAnswer): void;
  /** Fails the call because the node has stopped or failed. */
  stopped(): void;
}

/** Message from the client to the role that accepts its calls: run a command, or a query that must see all acknowledged commands. */
export interface SubmitCall<Details = unknown> {
  readonly kind: 'submit';
  readonly call: Call<Details>;
}

/**
 * Message from the client to the role that accepts its calls: a retry after an unknown outcome. It asks for the outcome of the call with
 * this number, without executing it again.
 */
export interface RetryCall<Details = unknown> {
  readonly kind: 'again';
  readonly call: Call<Details>;
  readonly number: number;
}

/** Message from the client to the role that accepts its calls: answer a query from this node's state, without consulting other nodes. */
export interface LocalRead<Details = unknown> {
  readonly kind: 'look';
  readonly call: Call<Details>;
}

/** Message to the client: the answer to a call. */
export interface CallSettled<Details = unknown> {
  readonly kind: 'settled';
  readonly call: Call<Details>;
  readonly answer: CallAnswer;
}
