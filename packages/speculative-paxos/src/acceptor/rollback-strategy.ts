import type { FrozenLog } from '@synod/core/consensus';
import { ExecutionError } from '@synod/core/internal';
import type { HashChainedLog } from './hash-chained-log.js';

/** A rollback strategy: how a replica executes its log so that it can roll back if the log changes. */
export interface RollbackStrategy {
  /** The min log length to which the state can be rolled back. */
  readonly first: number;
  /** Executes the first command in `history` that is not executed yet, so that it can be rolled back later. Throws `ExecutionError`. */
  executeNext(history: HashChainedLog): void;
  /** Rolls back all commands from slot `length` on. `length` must be less than the number executed, and the log before it unchanged. */
  rollBack(length: number, history: HashChainedLog): void;
  /** Records that the first `length` commands are chosen, and will never be rolled back. */
  markChosen(length: number): void;
  /**
   * Returns a snapshot of an earlier state that includes at most the first `chosen` commands. Call it only when further commands have been
   * executed speculatively; they remain in effect in the current state.
   */
  freeze(chosen: number, history: HashChainedLog): FrozenLog;
  /** Discards all rollback data, because the state was replaced. */
  clear(): void;
}

/** Returns the error that stops the node when its speculatively executed commands from slot `length` on cannot be rolled back. */
export const rollbackError = (length: number, cause?: unknown): ExecutionError =>
  new ExecutionError('NO_WAY_BACK', `the state cannot be rolled back to slot ${length}${cause === undefined ? '' : `: ${String(cause)}`}`, {
    cause,
  });
