import { firstValueFrom, timer } from 'rxjs';
import { isLocalCorruption } from '../result-codes.js';
import type { TransactionStep } from './child-replica.js';
import type { LocalReplica } from './local-replica.js';
import type { TransactionState } from './open-transaction.js';
import { type SpeculativeTransactions, writeConflictError } from './speculative-transactions.js';
import { type SqlProcess, withBuffers } from './sql-process.js';
import { INTERRUPTED } from './sql-processes.js';
import { asTransactionError, type RawResult } from './values.js';

/**
 * Time in ms that the finished transactions of a batch wait for a statement of the next one, which then starts again in another process.
 * Within these limits they wait as long as a process takes to start, so that a busy machine does not keep killing and starting processes.
 */
const RECALL_TIMEOUT_MS = { min: 500, max: 5000 };
/** The limit in ms for a process without a statement. It is only late, and starting another would take longer. */
const IDLE_RECALL_TIMEOUT_MS = 10_000;
/** Interval in ms at which a statement checks whether the replica has applied the entry in flight. */
const POLL_MS = 1;

/**
 * Moves a batch to a child process at its first statement that is recursive or has a `timeout`, so that killing the process can end that
 * statement. SQLite allows one writer, so the later statements of the batch run there too. The node keeps the state of the transactions,
 * and replays them when it applies their log entry.
 */
export class BatchOffloader {
  #process: SqlProcess | undefined;
  /** The transaction that is open in the process. */
  #state: TransactionState | undefined;
  #isStepPending = false;
  #recall: Promise<void> | undefined;

  constructor(
    private readonly replica: LocalReplica,
    readonly batch: SpeculativeTransactions,
  ) {}

  get isOffloaded(): boolean {
    return this.#process !== undefined;
  }

  get #isInMemory(): boolean {
    return this.replica.database().path === undefined;
  }

  get isRecalling(): boolean {
    return this.#recall !== undefined;
  }

  /**
   * Runs a step of the open transaction in the process. Resolves with undefined if the batch is on the node instead, and the step had no
   * effect. `beforeStep` is called once the process is ready, and cancels the step by throwing.
   */
  async run(state: TransactionState, step: TransactionStep, beforeStep: () => void): Promise<RawResult | undefined> {
    if (this.#recall !== undefined) return this.#recall.then(() => undefined);
    const { batch, replica } = this;
    // The only process of an in-memory database also runs reads, so each step takes it again.
    const process = (this.#isInMemory ? undefined : this.#process) ?? (await replica.processes.takeReplica());
    if (process === undefined) return void this.kill();
    try {
      // Applying the entry needs the write lock, and would end the process.
      while (batch.hasEntryInFlight) await firstValueFrom(timer(POLL_MS, replica.services.scheduler));
      beforeStep();
      if (batch.base === undefined) throw writeConflictError();
      if (this.#process !== process) this.#moveTo(process);
    } catch (error) {
      replica.processes.endStep?.();
      if (process !== this.#process) replica.processes.release(process);
      throw error;
    }
    const newState = this.#state === state ? undefined : (this.#state = state);
    this.#isStepPending = true;
    try {
      const reply = await process.callReplica('runStep', step, newState);
      Object.assign(state, reply.state).statements.length = reply.keptStatements;
      state.statements.push(...reply.newStatements);
      if (!reply.isBatchValid) batch.invalidate();
      if (step === 'commit' && !('code' in reply.outcome)) this.#state = undefined;
      if (!('code' in reply.outcome)) return withBuffers(reply.outcome);
      if (isLocalCorruption(reply.outcome)) replica.database().fail(asTransactionError(reply.outcome));
      throw asTransactionError(reply.outcome);
    } catch (error) {
      if (process.hasEnded && process === this.#process) this.kill();
      if (error !== INTERRUPTED) throw error;
      return undefined;
    } finally {
      if (!process.hasEnded) this.#isStepPending = false;
      replica.processes.endStep?.();
    }
  }

  /** Commits the open transaction without waiting for the process, unless it must check foreign keys. Returns false if it must. */
  commitAtOnce({ hasDeferredAll, sawDeferredKey }: TransactionState): boolean {
    if (this.batch.options.areKeysOff || hasDeferredAll || sawDeferredKey) return false;
    this.#endInProcess('commit');
    this.batch.markCommitted();
    return true;
  }

  /** Rolls back the open transaction, wherever it runs, and ends its pending statement. */
  rollback(): void {
    if (this.#isStepPending) this.kill();
    else this.#endInProcess('rollback');
    this.batch.rollback();
  }

  /** Makes the process roll the batch back, so that the replica can apply it. If that needs waiting for, calls `onRecalled` afterwards. */
  recall(onRecalled: () => void): void {
    const process = this.#process as SqlProcess;
    if (this.#isInMemory && !this.#isStepPending) {
      // A copy holds no lock on the replica's database.
      process.notifyReplica('rollBackBatch');
      return this.#leave(process);
    }
    const { min, max } = RECALL_TIMEOUT_MS;
    const timeoutMs = this.#isStepPending ? Math.min(max, Math.max(min, this.replica.processes.replicaStartMs)) : IDLE_RECALL_TIMEOUT_MS;
    const timeout = this.replica.services.scheduler.schedule(() => this.kill(), timeoutMs);
    const finish = (): void => {
      timeout.unsubscribe();
      this.#leave(process);
      onRecalled();
    };
    this.#recall = process.callReplica('rollBackBatch').then(finish, () => {
      this.kill();
      finish();
    });
  }

  /** Ends the process, if the batch is in one. */
  kill(): void {
    this.#process?.kill(INTERRUPTED);
    this.#process = this.#state = undefined;
    this.#isStepPending = false;
  }

  #leave(process: SqlProcess): void {
    this.#process = this.#state = this.#recall = undefined;
    this.replica.processes.release(process);
  }

  #endInProcess(how: 'commit' | 'rollback'): void {
    if (this.#state !== undefined && this.#recall === undefined) this.#process?.notifyReplica('endTransaction', how);
    this.#state = undefined;
  }

  #moveTo(process: SqlProcess): void {
    const db = this.replica.database();
    db.lendWriteLock(() => process === this.#process && this.kill());
    this.replica.processes.updateReplica(process);
    process.notifyReplica('beginBatch', this.batch.options, this.batch.finished);
    this.#process = process;
    this.#state = undefined;
  }
}
