import { RefusedError, type SubmitOptions, UnknownOutcomeError } from '@synod/core';
import { AsyncSubject, catchError, map, mergeMap, type SchedulerLike, throwError, timeout, timer } from 'rxjs';
import { sqliteError } from '../result-codes.js';
import type { StatementRequest } from './compiled-statement.js';
import type { EntryResult, Isolation } from './entry.js';
import type { TransactionState } from './open-transaction.js';
import { writeConflictError } from './speculative-transactions.js';
import type { RawResult } from './values.js';
import { nodeOf, type WriterId } from './write-turn-state.js';

/**
 * Delay in ms before rejecting a retry of a transaction that succeeded on one replica and failed on another. Without the delay, a caller's
 * retry loop could block the node.
 */
const DISPUTED_RETRY_DELAY_MS = 1000;

/** A running transaction. The first call of `commit` or `rollback` ends it. */
export interface Session {
  /** Returns a promise only if the statement, or an earlier one, runs in a child process. */
  execute(request: StatementRequest): RawResult | Promise<RawResult>;
  /** Commits locally. The caller's request (the job) resolves with `value` once the replicated log has accepted the transaction. */
  commit(value: unknown): void;
  /**
   * Rolls back. The job rejects with `error`, but only after a log entry has confirmed that the rows which the transaction read were
   * current.
   */
  rollback(error: unknown): void;
}

/** A transaction that is queued to run. It uses callbacks instead of promises, so that the simulator can run it. */
export interface TransactionJob {
  /** True if the transaction can be retried automatically after a write conflict: `start` needs no caller, and may be called again. */
  readonly isRepeatable: boolean;
  readonly isolation: Isolation | null;
  /** True for a step of an import. It skips the foreign key check, because the source file was checked as a whole. */
  readonly isImport?: boolean;
  /** Max time in ms to wait for the write turn, and then separately for the commit. */
  readonly deadlineMs: number;
  /** Max time in ms that the transaction may stay open. */
  readonly timeoutMs: number;
  /** True if the caller passed `timeout`. All statements then run in a child process, where it can end them. */
  readonly hasTimeout?: boolean;
  /** Replaces `timeoutMs` for the statements in a child process, as long as other writers can wait. */
  readonly uncontendedTimeoutMs: number;
  /** Length in ms of the lease on the write turn that this node must hold before the transaction starts. */
  readonly leaseMs: number;
  start(session: Session): void;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

export interface WaitingJob {
  readonly job: TransactionJob;
  readonly expiresAt: number;
  readonly leaseMs: number;
}

/**
 * A transaction that has committed or rolled back locally. Its caller is answered only after a log entry has confirmed that it ran on the
 * current state.
 */
export interface EndedJob extends WaitingJob {
  job: TransactionJob;
  /** The time at which its caller stops waiting for the commit. Infinite once it has stopped. */
  commitBy: number;
  readonly outcome: { readonly value: unknown } | { readonly error: unknown };
  /** Present if the transaction has committed statements to log. */
  readonly finished: TransactionState | undefined;
  readonly durationMs: number;
}

export const settle = ({ job, outcome }: EndedJob): void => ('value' in outcome ? job.resolve(outcome.value) : job.reject(outcome.error));

/**
 * Creates the unknown-outcome error for a transaction that succeeded here but failed on the replica that answered, and for later
 * transactions of its batch. One of the two databases is corrupt, and it is not known yet which.
 */
export const disputedError = (): Error =>
  new UnknownOutcomeError(
    'a transaction of this batch succeeded on this node and failed on another, so one of their databases is corrupt and will be replaced. Read the rows to check whether yours took effect',
    () => timer(DISPUTED_RETRY_DELAY_MS).pipe(mergeMap(() => throwError(disputedError))),
  );

/** Creates the error for a transaction that has committed, but has returned rows that a majority has not confirmed. */
export const unconfirmedRowsError = (retry: (options?: SubmitOptions) => Promise<unknown>, cause?: unknown): Error =>
  new UnknownOutcomeError(
    'the transaction has committed, but the other nodes have not confirmed what it returned on this node. Read the rows again',
    (options) => timer(DISPUTED_RETRY_DELAY_MS).pipe(mergeMap(() => retry(options))),
    { cause },
  );

const mayWrite = ({ job, outcome, finished }: EndedJob): boolean =>
  'value' in outcome && (finished !== undefined || job.isolation === 'vacuum');

const unconfirmedError = (cause?: unknown): Error =>
  new RefusedError('UNAVAILABLE', 'the cluster did not confirm this transaction in time; it has written nothing', { cause });

/**
 * Answers the caller of a transaction whose deadline has passed, while its log entry remains for callers with later deadlines. The
 * transaction will not run again, and its outcome goes to the `retry()` of the caller's error.
 */
export const expire = (ended: EndedJob, scheduler: SchedulerLike): void => {
  const { job } = ended;
  const outcome$ = new AsyncSubject<unknown>();
  const retry$ = (options?: SubmitOptions) =>
    outcome$.pipe(
      catchError((error) => (error instanceof UnknownOutcomeError ? error.retry$(options) : throwError(() => error))),
      timeout({ first: options?.deadline ?? job.deadlineMs, scheduler, with: () => throwError(unknownError) }),
    );
  const unknownError = (): Error =>
    new UnknownOutcomeError(
      'the cluster did not confirm this transaction in time, and it may still commit. Call retry() to find out',
      retry$,
    );
  const resolve = (value: unknown): void => {
    outcome$.next(value);
    outcome$.complete();
  };
  ended.job = { ...job, isRepeatable: false, resolve, reject: (error) => outcome$.error(error) };
  ended.commitBy = Number.POSITIVE_INFINITY;
  job.reject(mayWrite(ended) ? unknownError() : unconfirmedError());
};

/**
 * Returns the error to report for a transaction whose log entry failed with `error`. `written` is the number of transactions in that entry
 * up to this one.
 */
export const commitError = (ended: EndedJob, written: number, error: unknown): unknown => {
  if (!(error instanceof UnknownOutcomeError)) return error;
  if (!mayWrite(ended)) return unconfirmedError(error);
  const resultOf = (reply: unknown): unknown => {
    const { isAccepted, skipped } = (reply as { readonly value: EntryResult }).value;
    if (!isAccepted) throw writeConflictError();
    if (skipped?.some((index) => index < written)) throw disputedError();
    return (ended.outcome as { readonly value: unknown }).value;
  };
  const retry$ = (options?: SubmitOptions) =>
    error.retry$(options).pipe(
      // The outcome may remain unknown, and the retry of that error must also return the transaction's result, not the entry's.
      catchError((again) => throwError(() => commitError(ended, written, again))),
      map(resultOf),
    );
  return new UnknownOutcomeError(error.message, retry$, { cause: error, settledIn: error.settledIn });
};

/**
 * Creates the error for a transaction that timed out waiting for the write turn. `holder` is the writer that holds the turn, if that is the
 * known cause.
 */
export const deadlineError = ({ deadlineMs }: TransactionJob, holder: WriterId | null): Error =>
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

export const strayWriteError = (): Error =>
  sqliteError(
    'MISUSE',
    'this call was made inside a transaction but through the database, so it cannot be part of that transaction. Use the transaction object (tx) instead of db, or make the call after the transaction. Nothing was written',
  );

export const endedError = (): Error => sqliteError('MISUSE', 'the transaction has ended; await each of its statements before it returns');
