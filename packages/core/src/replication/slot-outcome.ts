import type { CommandFailure } from './apply-errors.js';

/** The outcome of a slot, for the proposer that waits for it. */
export type SlotOutcome =
  | { readonly outcome: 'opened'; readonly session: number }
  /**
   * The batch was executed, with these results. `repeated` is true for a retry of a batch that an earlier slot had already executed. `threw`
   * lists the commands whose result is their error.
   */
  | { readonly outcome: 'executed'; readonly results: Uint8Array; readonly repeated: boolean; readonly threw?: readonly CommandFailure[] }
  | { readonly outcome: 'stale' | 'no session' | 'too many outstanding' }
  /** The batch has no draft for the current state. It has not been executed, and needs a new draft. */
  | { readonly outcome: 'outdated' }
  /**
   * The entry had no effect, because it came after its deadline or after a later leader had started. If it is a batch, it was not executed
   * in an earlier slot either.
   */
  | { readonly outcome: 'late' };

/**
 * The outcome of a batch in which the state machine threw for some commands; the state was rolled back. The batch must be executed again
 * once the decision to skip these commands has been made.
 */
export interface RolledBackBatch {
  readonly outcome: 'threw';
  readonly threw: readonly CommandFailure[];
}
