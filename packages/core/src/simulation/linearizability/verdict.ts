import type { HistoryOperation, Invocation } from './history-format.js';

/**
 * An order in which the operations could have taken effect. Unknown-outcome operations are omitted unless they are needed to explain the
 * others.
 */
export interface Linearization<O extends HistoryOperation> {
  /** The key that these operations touch. Undefined if the history was checked as a whole. */
  readonly key: string | undefined;
  readonly order: readonly O[];
}

/** An operation whose call time allows it to be linearized next, but whose observed result differs from the result that the model gives. */
export interface Blocked<O extends HistoryOperation> {
  readonly operation: O;
  /** The model's result at this point, which differs from the observed result. */
  readonly expected: unknown;
}

/** The verdict on a history. Only `linearizable` is a pass; `undecided` means that the check exhausted its budget. */
export type LinearizabilityVerdict<I extends Invocation = Invocation, Result = unknown> =
  | {
      readonly outcome: 'linearizable';
      /** The cost of the check: how many times the search applied an operation to the model. */
      readonly steps: number;
      /** One linearization per key, or a single one for the whole history. */
      readonly linearizations: readonly Linearization<HistoryOperation<I, Result>>[];
    }
  | {
      readonly outcome: 'not linearizable';
      readonly steps: number;
      /** The key whose operations cannot be ordered. Undefined if the history was checked as a whole. */
      readonly key: string | undefined;
      /** The longest sequence of operations that the search could order validly before it got stuck. Others may be equally long. */
      readonly prefix: readonly HistoryOperation<I, Result>[];
      /** The operations whose times allow them to follow `prefix`, each with the model's result that rules it out. */
      readonly blocked: readonly Blocked<HistoryOperation<I, Result>>[];
      /** A human-readable description of the violation. */
      readonly explanation: string;
    }
  | {
      readonly outcome: 'undecided';
      /** The number of model steps taken, which is the whole budget. */
      readonly steps: number;
      readonly key: string | undefined;
      readonly explanation: string;
    };
