import * as fields from '../../encoding/fields.js';
import { fitting } from '../../replication/fitting.js';

/** What becomes of a command or query that has an end. */
export interface CallOutcome {
  /**
   * - `done`: `value` is the result, encoded;
   * - `failed`: the state machine's `query` threw;
   * - `refused`: nothing happened, and nothing will;
   * - `invalid`: no node can decode it;
   * - `withheld`: it happened, but the result is too large for a message;
   * - `lost`: the replicas have forgotten whether it happened.
   *
   * Only for a replicated value in format 8, since earlier releases cannot decode them:
   *
   * - `exact`: as `done`, for a result that MessagePack would change;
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

/** The outcome of a call that was not done, with its reason. */
export const because = (outcome: Exclude<CallOutcome['outcome'], 'done' | 'exact'>, reason: string): CallOutcome => ({
  outcome,
  value: utf8.encode(reason),
});

/** The outcomes for a message that can carry so many bytes of results: what has no room is withheld, the largest first. */
export const withinBytes = (outcomes: readonly CallOutcome[], most: number): readonly CallOutcome[] => {
  const fit = fitting(
    outcomes.map(({ value }) => value.length),
    most,
  );
  return outcomes.map((one, i) => {
    if (fit.has(i)) return one;
    // A reason that has no room must not turn a refusal into a result.
    return one.outcome === 'done' || one.outcome === 'exact' ? WITHHELD : { ...one, value: new Uint8Array(0) };
  });
};

const WITHHELD = because('withheld', 'executed, but the result is too large to be told');

/** What a caller is told. */
export type CallAnswer =
  | CallOutcome
  | { readonly outcome: 'overloaded' }
  /** It may have happened, or may still happen. `number`: by which the entry role knows the call. */
  | { readonly outcome: 'unknown'; readonly number: number };

/** A call that waits. The client makes it, and gets the same object back with the answer; it never leaves the node. */
export interface Call<Details = unknown> {
  readonly type: 'command' | 'query';
  /** The command or query, encoded. */
  readonly payload: Uint8Array;
  /** What the protocol must know of it besides. */
  readonly details: Details;
  /** On the clock of this node, ms. */
  readonly deadline: number;
  settle(answer: CallAnswer): void;
  /** The node has stopped or failed. */
  stopped(): void;
}

/** To the entry role: a command, or a query that must see all that was acknowledged. */
export interface SubmitCall<Details = unknown> {
  readonly kind: 'submit';
  readonly call: Call<Details>;
}

/** To the entry role: asks what became of the call with this number. */
export interface AskAgain<Details = unknown> {
  readonly kind: 'again';
  readonly call: Call<Details>;
  readonly number: number;
}

/** To the entry role: a query of what this node has. */
export interface Look<Details = unknown> {
  readonly kind: 'look';
  readonly call: Call<Details>;
}

/** To the client. */
export interface CallSettled<Details = unknown> {
  readonly kind: 'settled';
  readonly call: Call<Details>;
  readonly answer: CallAnswer;
}
