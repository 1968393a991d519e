import { ExecutionError, type FrozenLog } from '@synod/core/consensus';
import type { History } from './history.js';

/** A rollback strategy: how a replica executes its log so that it can roll back if the log changes. */
export interface RollbackStrategy {
  /** The min log length to which the state can be rolled back. */
  readonly first: number;
  /** Executes the next command of the log. Throws `ExecutionError`. */
  step(history: History): void;
  /** Rolls back all commands from slot `length` on. `length` must be less than the number executed, and the log before it unchanged. */
  back(length: number, history: History): void;
  /** Records that the first `length` commands are chosen, and will never be rolled back. */
  chosen(length: number): void;
  /** Returns a snapshot of the state after at most `chosen` commands. More than that have been executed, and remain so afterwards. */
  freeze(chosen: number, history: History): FrozenLog;
  /** Discards all rollback data, because the state was replaced. */
  forget(): void;
}

/** Returns the error for a failed rollback, which stops the node. */
export const rollbackError = (length: number, cause?: unknown): ExecutionError =>
  new ExecutionError('NO_WAY_BACK', `the state cannot be rolled back to slot ${length}${cause === undefined ? '' : `: ${String(cause)}`}`, {
    cause,
  });
