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
      /** Describes the longest valid order that the search found, and why no operation can follow it. */
      readonly explanation: string;
    }
  | {
      readonly outcome: 'undecided';
      /** The number of model steps taken, which is the whole budget. */
      readonly steps: number;
      readonly key: string | undefined;
      readonly explanation: string;
    };
