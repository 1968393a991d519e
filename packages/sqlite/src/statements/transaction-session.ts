import { MemoryFullError } from '@synod/core';
import { errorCodeOf, sqliteError } from '../result-codes.js';
import { withoutLiterals } from '../sql-text.js';
import type { BatchOffloader } from './batch-offloader.js';
import type { TransactionStep } from './child-replica.js';
import type { MayRunHere, StatementRequest } from './compiled-statement.js';
import type { LocalReplica } from './local-replica.js';
import type { TransactionState } from './open-transaction.js';
import { type EndedJob, endedError, type Session, type TransactionJob, timeoutError } from './transaction-job.js';
import { asTransactionError, emptyResult, type RawResult } from './values.js';

/** Max time in ms for a child process to become available and open the database. */
const PROCESS_START_TIMEOUT_MS = 60_000;

/** Runs the steps of one transaction in order, on the event loop or in a child process, and keeps track of its time limits. */
export class TransactionSession implements Session {
  /** When the transaction times out. Time spent on a child process postpones that, because it is limited separately. */
  #timeoutAt: number;
  #offloadedMs = 0;
  /** The step that is in a child process or waits for one, and since when. */
  #offloaded: { readonly step: TransactionStep; readonly since: number; readonly isRunning: boolean } | undefined;
  #closedBy: (() => unknown) | undefined;
  /** Settles after the last queued step. */
  #queue: Promise<void> | undefined;

  /** `onEnd` is called once the transaction has committed locally or rolled back. */
  constructor(
    private readonly replica: LocalReplica,
    private readonly offloader: BatchOffloader,
    private readonly state: TransactionState,
    readonly startedAt: number,
    private readonly limits: Pick<TransactionJob, 'timeoutMs' | 'hasTimeout' | 'uncontendedTimeoutMs'>,
    private readonly onEnd: (outcome: EndedJob['outcome']) => void,
  ) {
    this.#timeoutAt = startedAt + limits.timeoutMs;
    offloader.batch.begin(state);
  }

  execute(request: StatementRequest): RawResult | Promise<RawResult> {
    return this.#inOrder(() => this.#run(request));
  }

  commit(value: unknown): void {
    const end = (): void => void (this.#closedBy === undefined && this.#end({ value }));
    const rollback = (error: unknown): void => this.rollback(error);
    void this.#inOrder(() => {
      try {
        const result = this.#run('commit');
        if (result instanceof Promise) return result.then(end, rollback);
      } catch (error) {
        return rollback(error);
      }
      return end();
    });
  }

  rollback(error: unknown): void {
    if (this.#closedBy !== undefined) return;
    try {
      this.offloader.rollback();
    } catch (rollbackError) {
      return this.#end({ error: asTransactionError(rollbackError) });
    }
    this.#end({ error });
  }

  /** Returns the error with which to abort the transaction, if it has timed out. `isContended` is true if other writers need the turn. */
  timeoutErrorAt(now: number, isContended: boolean): Error | undefined {
    if (this.#offloaded === undefined) return now > this.#timeoutAt ? timeoutError(this.limits.timeoutMs) : undefined;
    const { step, since, isRunning } = this.#offloaded;
    if (!isRunning)
      return now - since > PROCESS_START_TIMEOUT_MS
        ? sqliteError('ABORT', 'no child process started in time, and nothing was written. Check the load and memory of this machine')
        : undefined;
    const limitMs = isContended ? this.limits.timeoutMs : this.limits.uncontendedTimeoutMs;
    if (this.#offloadedMs + now - since <= limitMs) return undefined;
    const sql = step === 'commit' ? 'COMMIT' : step.sql;
    return sqliteError(
      'ABORT',
      `the transaction was stopped after its statements had run for over ${limitMs} ms, and nothing was written. Check the joins, add an index, or pass a longer timeout: ${withoutLiterals(sql)}`,
    );
  }

  /** Makes further statements fail with the result of `createError`. */
  close(createError: () => unknown): void {
    this.#closedBy = createError;
  }

  #end(outcome: EndedJob['outcome']): void {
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

  #requireOpen(): void {
    if (this.#closedBy !== undefined) throw this.#closedBy();
  }

  readonly #mayRunHere: MayRunHere = (isRecursive) => !((isRecursive || this.limits.hasTimeout) && this.replica.processes.canTransact());

  #run(step: TransactionStep): RawResult | Promise<RawResult> {
    this.#requireOpen();
    const { batch, isOffloaded } = this.offloader;
    if (isOffloaded) return step === 'commit' && this.offloader.commitAtOnce(this.state) ? emptyResult() : this.#runOffloaded(step);
    try {
      if (step !== 'commit') return batch.execute(step, this.#mayRunHere) ?? this.#runOffloaded(step);
      batch.commit();
      return emptyResult();
    } catch (error) {
      throw this.#statementError(error);
    }
  }

  /** At the memory budget, a write is refused as overload, whether or not it also reaches the limit on the batch's growth. */
  #statementError(error: unknown): Error {
    const isAtBudget = errorCodeOf(error) === 'SQLITE_FULL' && this.replica.database().path === undefined && this.replica.isMemoryFull;
    return isAtBudget ? new MemoryFullError() : asTransactionError(error);
  }

  async #runOffloaded(step: TransactionStep): Promise<RawResult> {
    const { scheduler } = this.replica.services;
    const calledAt = scheduler.now();
    let result: RawResult | undefined;
    let mustRepeat = false;
    this.#offloaded = { step, since: calledAt, isRunning: false };
    try {
      result = await this.offloader.run(this.state, step, () => {
        this.#requireOpen();
        this.#offloaded = { step, since: scheduler.now(), isRunning: true };
      });
      mustRepeat = result === undefined;
    } catch (error) {
      this.#requireOpen();
      throw this.#statementError(error);
    } finally {
      // A failed step counts towards one of the two limits, or a caller that catches errors could keep the write turn forever.
      if (this.#offloaded.isRunning && !mustRepeat) this.#offloadedMs += scheduler.now() - this.#offloaded.since;
      if (this.#offloaded.isRunning || mustRepeat) this.#timeoutAt += scheduler.now() - calledAt;
      this.#offloaded = undefined;
    }
    if (result === undefined) return this.#run(step);
    this.#requireOpen();
    if (step === 'commit') this.offloader.batch.markCommitted();
    return result;
  }
}
