import { sqliteError } from '../result-codes.js';
import type { StatementRequest } from './compiled-statement.js';
import type { ResultLimit } from './result-limit.js';
import type { Snapshot } from './sql-process-pool.js';
import { endedError } from './transaction-job.js';
import type { RawResult } from './values.js';

/** A read-only transaction on a snapshot. Its timeout also ends any read that is still running, even after the transaction has returned. */
export class SnapshotTransaction {
  /** The result of the transaction. It rejects early at the timeout. */
  readonly outcome: Promise<unknown>;
  readonly #timer: NodeJS.Timeout;
  #resolve: (value: unknown) => void = () => {};
  #reject: (error: unknown) => void = () => {};
  #closedBy: (() => unknown) | undefined;
  #pendingReads = 0;

  constructor(
    private readonly snapshot: Snapshot,
    timeoutMs: number,
  ) {
    this.outcome = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    // Suppress the unhandled rejection of a transaction that times out. The application sees the timeout on its next call to the transaction.
    this.outcome.catch(() => {});
    this.#timer = setTimeout(() => {
      const advice = 'Add an index, or run it in a read-only transaction with a longer timeout';
      const error = sqliteError('ABORT', `the read took more than ${timeoutMs} ms, and was stopped. ${advice}`);
      this.#closedBy ??= () => error;
      snapshot.abort(error);
      this.#reject(error);
    }, timeoutMs);
  }

  async read(request: StatementRequest, truncateAt?: ResultLimit): Promise<RawResult> {
    if (this.#closedBy !== undefined) throw this.#closedBy();
    this.#pendingReads++;
    try {
      return await this.snapshot.read(request, truncateAt);
    } finally {
      if (--this.#pendingReads === 0 && this.#closedBy !== undefined) clearTimeout(this.#timer);
    }
  }

  readonly commit = (value: unknown): void => {
    this.#close();
    this.#resolve(value);
  };

  readonly rollback = (error: unknown): void => {
    this.#close();
    this.#reject(error);
  };

  #close(): void {
    this.#closedBy ??= endedError;
    this.snapshot.close();
    if (this.#pendingReads === 0) clearTimeout(this.#timer);
  }
}
