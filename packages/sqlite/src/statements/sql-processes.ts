import { StoppedError } from '@synod/core';
import { sqliteError } from '../result-codes.js';
import type { StatementRequest } from './compiled-statement.js';
import type { SqlProcess } from './sql-process.js';
import type { RawResult } from './values.js';

/** Time in ms after which an unused process ends. */
export const IDLE_MS = 60_000;
/** Time in ms that a read with a shorter timeout may wait for a process. */
export const MIN_WAIT_MS = 15_000;

/** Rejects the task of a process that was killed for the sake of another caller. The task had no effect, and is repeated. */
export const INTERRUPTED = new Error('interrupted');

export const stoppedError = (): Error => new StoppedError('STOPPED', 'the node has stopped, and its database is closed');

export const noProcessError = (waitMs: number): Error =>
  sqliteError('BUSY', `no reader process was free within ${waitMs} ms. Read again later`);

/** The child processes of one replica. They run the statements that must be interruptible, because neither driver can interrupt one. */
export interface SqlProcesses {
  /** Time in ms that the last process for transactions took to start. */
  readonly replicaStartMs: number;
  /** False if transactions must run on the event loop for now. */
  canTransact(): boolean;
  /** False if reads must run on the event loop for now. */
  canRead(): boolean;
  /** Runs reads on one state. Resolves with undefined if no child could start. */
  read(requests: readonly StatementRequest[], timeoutMs: number): Promise<RawResult[] | undefined>;
  /**
   * Resolves with a process whose `ChildReplica` has opened the database, or with undefined if none could start. Call `endStep` after each
   * step of a transaction, and `release` when the batch leaves the process.
   */
  takeReplica(): Promise<SqlProcess | undefined>;
  /** Makes the process open the database, unless it has the current version. Returns true if it must. */
  updateReplica(child: SqlProcess): boolean;
  endStep?(): void;
  release(child: SqlProcess): void;
  close(): void;
}
