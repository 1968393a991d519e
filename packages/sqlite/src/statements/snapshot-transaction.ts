import { ParameterBinder } from '../parameter-binder.js';
import { withRecursionLimit } from '../recursion-limit.js';
import { sqliteError } from '../result-codes.js';
import type { Snapshot } from './committed-reader.js';
import type { StatementRequest } from './compiled-statement.js';
import { RESULT_LIMIT, type ResultLimit, resultTooLargeError } from './result-limit.js';
import { type SqlProcess, withBuffers } from './sql-process.js';
import { endedError } from './transaction-job.js';
import { asTransactionError, decodeArguments, emptyResult, type RawResult } from './values.js';

export const readTimeoutError = (timeoutMs: number): Error =>
  sqliteError('ABORT', `the read took more than ${timeoutMs} ms, and was stopped. Add an index, or pass a longer timeout`);

/** Returns the arguments of a child process's `read` task. */
export const readTaskOf = ({ sql, values, bigints }: StatementRequest, limit = RESULT_LIMIT): readonly unknown[] => [
  withRecursionLimit(sql),
  new ParameterBinder(sql).fill(decodeArguments(values)),
  bigints,
  limit,
];

export const resultOf = (reply: unknown, truncateAt?: ResultLimit): RawResult => {
  const { isComplete, ...rows } = reply as Pick<RawResult, 'columns' | 'values'> & { readonly isComplete: boolean };
  if (!isComplete && truncateAt === undefined) throw resultTooLargeError();
  return withBuffers({ ...emptyResult(), ...rows });
};

/** Returns the snapshot that `child` has opened. `release` is called once the child is free again. */
export const snapshotIn = (child: SqlProcess, release: () => void): Snapshot => ({
  read: async (request) => resultOf(await child.request('read', ...readTaskOf(request))),
  interrupt: (error) => child.kill(error),
  close: () => {
    // Ignore errors, since a process that has ended has no snapshot left to close.
    child.request('close').catch(() => {});
    release();
  },
});

/** A read-only transaction on a snapshot. Its timeout also ends any read that is still running, even after the transaction has returned. */
export class SnapshotTransaction {
  readonly #outcome = Promise.withResolvers<unknown>();
  /** The result of the transaction. It rejects early at the timeout. */
  readonly outcome = this.#outcome.promise;
  readonly #timer: NodeJS.Timeout;
  #closedBy: (() => unknown) | undefined;
  #pendingReads = 0;

  constructor(
    private readonly snapshot: Snapshot,
    timeoutMs: number,
  ) {
    // Suppress the unhandled rejection of a transaction that times out. The application sees the timeout on its next call to the
    // transaction.
    this.outcome.catch(() => {});
    this.#timer = setTimeout(() => {
      const error = readTimeoutError(timeoutMs);
      if (this.#pendingReads > 0) snapshot.interrupt?.(error);
      this.#close(() => error);
      this.#outcome.reject(error);
    }, timeoutMs);
  }

  async read(request: StatementRequest): Promise<RawResult> {
    if (this.#closedBy !== undefined) throw this.#closedBy();
    this.#pendingReads++;
    try {
      return await this.snapshot.read(request);
    } catch (error) {
      throw asTransactionError(error);
    } finally {
      this.#pendingReads--;
      this.#releaseIfDone();
    }
  }

  readonly commit = (value: unknown): void => {
    this.#close();
    this.#outcome.resolve(value);
  };

  readonly rollback = (error: unknown): void => {
    this.#close();
    this.#outcome.reject(error);
  };

  #close(createError: () => unknown = endedError): void {
    if (this.#closedBy !== undefined) return;
    this.#closedBy = createError;
    this.#releaseIfDone();
  }

  #releaseIfDone(): void {
    if (this.#closedBy === undefined || this.#pendingReads > 0) return;
    clearTimeout(this.#timer);
    this.snapshot.close();
  }
}
