import type { BatchEffects } from './drafts/draft-encoding.js';
import type { Declaration } from './log/initial-state-assembler.js';
import type { LogPosition } from './state-machine.js';

/**
 * The rules by which a batch is executed: `exact` in log formats 7 to 9, and `as released` before. Under the old rules, the state is not
 * normalized (made equal to what a snapshot would restore) after commands; replicas compare results as they are at the end of the batch,
 * when later commands may have mutated them; and if the results do not fit together, the last ones are withheld.
 */
export type ExecutionRules = 'exact' | 'as released';

/** One call to the state machine at a position in the log. */
export interface MachineCall {
  /** The encoded commands. Undefined if only the time or the version advanced. */
  readonly payload: Uint8Array | undefined;
  /** The state machine version that is active from this call on, if it changed. */
  readonly version?: number;
  /** Present if the call only passed this declaration to a replicated value. */
  readonly declaration?: Declaration;
  /** Present if the call only applied these effects of a draft. */
  readonly effects?: BatchEffects;
  readonly at: LogPosition;
  /** The indexes of the batch's commands that are skipped, also in a replay, because the state machine threw on them. */
  readonly skipped: ReadonlySet<number> | undefined;
  /** The rules under which a log format below 10 executed these commands. A replay must use the same ones. */
  readonly rules?: ExecutionRules;
  /** The log format at the time of the call. Absent in calls read from a snapshot. */
  readonly format?: number;
}
