import { RefusedError, UnknownOutcomeError } from '@synod/core';
import { map } from 'rxjs';
import { sqliteError } from '../result-codes.js';
import { type Finished, lostTurn } from './draft.js';
import type { EntryResult, Isolation } from './entry.js';
import type { Request } from './executor.js';
import { nodeOf, type WriterId } from './turn.js';
import type { RawResult } from './values.js';

/** A transaction that is running. The first call of `commit` or `rollback` ends it. */
export interface Session {
  execute(request: Request): RawResult;
  /** The job resolves with this value once the log has accepted the transaction. */
  commit(value: unknown): void;
  /** The job rejects with this error once the log has confirmed what the transaction read. */
  rollback(error: unknown): void;
}

/** A transaction that waits to run. It uses callbacks instead of promises, so that the simulator can run it. */
export interface Job {
  /** Whether `start` ends the transaction before it returns, and may be called again if another write came first. */
  readonly isRepeatable: boolean;
  readonly isolation: Isolation | null;
  /** Only for an import, whose source was checked as a whole. */
  readonly skipsKeyCheck?: boolean;
  /** Limits the wait for the turn, and then the wait for the commit. */
  readonly deadlineMs: number;
  /** Limits how long the transaction is open. */
  readonly timeoutMs: number;
  /** The lease that it needs before it starts. */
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

/** A transaction that has ended. Its caller is answered only after an entry has confirmed the state that it saw. */
export interface EndedJob extends WaitingJob {
  readonly outcome: { readonly value: unknown } | { readonly error: unknown };
  readonly finished: Finished | undefined;
  readonly durationMs: number;
}

export const settle = ({ job, outcome }: EndedJob): void => ('value' in outcome ? job.resolve(outcome.value) : job.reject(outcome.error));

/** The error of a transaction whose entry ended with `error`. */
export const commitError = ({ job, outcome, finished }: EndedJob, error: unknown): unknown => {
  if (!(error instanceof UnknownOutcomeError)) return error;
  if (!('value' in outcome) || (finished === undefined && job.isolation !== 'vacuum'))
    return new RefusedError('UNAVAILABLE', 'the cluster did not confirm this transaction in time; it has written nothing', {
      cause: error,
    });
  const resultOf = (reply: unknown): unknown => {
    if (!(reply as { readonly value: EntryResult }).value.isAccepted) throw lostTurn();
    return outcome.value;
  };
  return new UnknownOutcomeError(error.message, (options) => error.retry$(options).pipe(map(resultOf)), {
    cause: error,
    settledIn: error.settledIn,
  });
};

/** `holder`: who has the turn, if that is the known reason. */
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
