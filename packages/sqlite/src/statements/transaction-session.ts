import { firstValueFrom, timer } from 'rxjs';
import { sqliteError } from '../result-codes.js';
import type { Request } from './compiled-statement.js';
import type { LocalReplica } from './local-replica.js';
import type { SpeculativeTransactions } from './speculative-transactions.js';
import { type EndedJob, endedError, type Job, type Session, timeoutError } from './transaction-job.js';
import { asTransactionError, type RawResult } from './values.js';

/** Interval in ms at which a dry run checks whether the earlier transactions of its batch have been applied. */
const POLL_MS = 1;

/**
 * Runs the statements of one transaction in order. Most run at once. One that may run long first has a dry run in a child process, which is
 * killed after `statementTimeoutMs`, and later statements queue behind it.
 */
export class TransactionSession implements Session {
  #timeoutAt: number;
  #closedBy: (() => unknown) | undefined;
  /** Settles after the last queued step. */
  #queue: Promise<void> | undefined;
  #dryRun: { readonly sql: string; cancel(): void } | undefined;

  /** `onEnd` commits or rolls back. */
  constructor(
    private readonly replica: LocalReplica,
    private readonly draft: SpeculativeTransactions,
    readonly startedAt: number,
    private readonly limits: Pick<Job, 'timeoutMs' | 'statementTimeoutMs'>,
    private readonly onEnd: (outcome: EndedJob['outcome']) => void,
  ) {
    this.#timeoutAt = startedAt + limits.timeoutMs;
  }

  execute(request: Request): RawResult | Promise<RawResult> {
    return this.#inOrder(() => this.#run(request, false) ?? this.#runAfterDryRun(request));
  }

  commit(value: unknown): void {
    void this.#inOrder(() => this.#end({ value }));
  }

  rollback(error: unknown): void {
    this.#end({ error });
  }

  /** Returns the error with which to abort the transaction, if it has timed out. */
  timeoutErrorAt(now: number): Error | undefined {
    if (now <= this.#timeoutAt) return undefined;
    if (this.#dryRun === undefined) return timeoutError(this.limits.timeoutMs);
    const advice = 'Check its joins, add an index, or pass a longer timeout';
    return sqliteError(
      'ABORT',
      `a statement was stopped after ${this.limits.statementTimeoutMs} ms, and nothing was written. ${advice}: ${this.#dryRun.sql}`,
    );
  }

  /** Stops any dry run. Further statements fail with the result of `createError`. */
  close(createError: () => unknown): void {
    this.#closedBy = createError;
    this.#dryRun?.cancel();
  }

  #end(outcome: EndedJob['outcome']): void {
    if (this.#closedBy !== undefined) return;
    this.close(endedError);
    this.onEnd(outcome);
  }

  #inOrder<T>(step: () => T | Promise<T>): T | Promise<T> {
    const result = this.#queue === undefined ? step() : this.#queue.then(step);
    if (!(result instanceof Promise)) return result;
    const dequeue = (): void => {
      if (this.#queue === queue) this.#queue = undefined;
    };
    const queue: Promise<void> = result.then(dequeue, dequeue);
    this.#queue = queue;
    return result;
  }

  #whileOpen<T>(work: () => T): T {
    if (this.#closedBy !== undefined) throw this.#closedBy();
    try {
      return work();
    } catch (error) {
      throw asTransactionError(error);
    }
  }

  #run(request: Request, hasPassedDryRun: boolean): RawResult | undefined {
    return this.#whileOpen(() => this.draft.execute(request, hasPassedDryRun));
  }

  async #runAfterDryRun(request: Request): Promise<RawResult> {
    const { draft, replica } = this;
    const { scheduler } = replica.services;
    // Pause the transaction's timeout, so that each statement counts towards it only once. The dry run has its own.
    const remainingMs = this.#timeoutAt - scheduler.now();
    this.#timeoutAt = scheduler.now() + this.limits.statementTimeoutMs;
    try {
      // Applying an earlier transaction would cancel the dry run, because both need SQLite's write lock.
      while (this.#whileOpen(() => draft.hasEarlierTransactions)) await firstValueFrom(timer(POLL_MS, scheduler));
      for (let hasPassed = false; !hasPassed; ) {
        const { ended, cancel } = this.#whileOpen(() => draft.startDryRun(request, replica.readers));
        this.#dryRun = { sql: request.sql, cancel };
        hasPassed = await ended;
      }
      this.#whileOpen(() => draft.endDryRun());
    } finally {
      this.#dryRun = undefined;
      this.#timeoutAt = scheduler.now() + remainingMs;
    }
    return this.#run(request, true) as RawResult;
  }
}
