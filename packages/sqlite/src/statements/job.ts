import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { map } from 'rxjs';
import { sqliteError } from '../result-codes.js';
import { type FinishedTransaction, writeConflictError } from './draft.js';
import type { EntryResult, Isolation } from './entry.js';
import type { Request } from './executor.js';
import type { RawResult } from './values.js';
import { nodeOf, type WriterId } from './write-turn.js';

/** A running transaction. The first call of `commit` or `rollback` ends it. */
export interface Session {
  execute(request: Request): RawResult;
  /** Commits. The job resolves with `value` once the log has accepted the transaction. */
  commit(value: unknown): void;
  /** Rolls back. The job rejects with `error` once the log has confirmed the state that the transaction read. */
  rollback(error: unknown): void;
}

/** A transaction that is queued to run. It uses callbacks instead of promises, so that the simulator can run it. */
export interface Job {
  /** True if `start` ends the transaction before it returns, and may be called again if another write came first. */
  readonly isRepeatable: boolean;
  readonly isolation: Isolation | null;
  /** True to skip the foreign key check. Used only by imports, whose source file was checked as a whole. */
  readonly skipsKeyCheck?: boolean;
  /** Max time in ms to wait for the turn, and then separately for the commit. */
  readonly deadlineMs: number;
  /** Max time in ms that the transaction may stay open. */
  readonly timeoutMs: number;
  /** Length in ms of the lease on the turn that the job needs before it starts. */
  readonly leaseMs: number;
  start(session: Session): void;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

export interface WaitingJob {
  readonly job: Job;
  readonly expiresAt: number;
  readonly leaseMs: number;
}

/** A transaction that has ended locally. Its caller is answered only after a log entry has confirmed the state that it saw. */
export interface EndedJob extends WaitingJob {
  readonly outcome: { readonly value: unknown } | { readonly error: unknown };
  readonly finished: FinishedTransaction | undefined;
  readonly durationMs: number;
}

export const settle = ({ job, outcome }: EndedJob): void => ('value' in outcome ? job.resolve(outcome.value) : job.reject(outcome.error));

/** Returns the error to report for a transaction whose log entry failed with `error`. */
export const commitError = ({ job, outcome, finished }: EndedJob, error: unknown): unknown => {
  if (!(error instanceof UnknownOutcomeError)) return error;
  if (!('value' in outcome) || (finished === undefined && job.isolation !== 'vacuum'))
    return new RefusedError('UNAVAILABLE', 'the cluster did not confirm this transaction in time; it has written nothing', {
      cause: error,
    });
  const resultOf = (reply: unknown): unknown => {
    if (!(reply as { readonly value: EntryResult }).value.isAccepted) throw writeConflictError();
    return outcome.value;
  };
  return new UnknownOutcomeError(error.message, (options) => error.retry$(options).pipe(map(resultOf)), {
    cause: error,
    settledIn: error.settledIn,
  });
};

/**
 * Creates the error for a job that timed out waiting for the turn. `holder` is the writer that holds the turn, if that is the known cause.
 */
export const deadlineError = ({ deadlineMs }: Job, holder: WriterId | null): Error =>
  holder === null
    ? new RefusedError('UNAVAILABLE', `the cluster did not grant the turn to write within ${deadlineMs} ms; nothing was written`)
    : sqliteError(
        'BUSY',
        `the transaction waited ${deadlineMs} ms for the turn to write, which node ${nodeOf(holder)} holds; nothing was written`,
      );

export const timeoutError = (timeoutMs: number): Error =>
  sqliteError(
    'ABORT',
    `the transaction was open for more than ${timeoutMs} ms, and was rolled back. Inside a transaction, write through tx and not through the database, and await slow work before or after it; or pass a longer timeout`,
  );

export const endedError = (): Error => sqliteError('MISUSE', 'the transaction has ended; await each of its statements before it returns');
