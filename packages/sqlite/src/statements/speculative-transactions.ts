import type { Database } from '../database.js';
import { errorCodeOf, sqliteError } from '../result-codes.js';
import type { MayRunHere, StatementRequest } from './compiled-statement.js';
import type { LoggedTransaction } from './entry.js';
import { type BatchOptions, OpenTransaction, type TransactionState, toLoggedTransaction } from './open-transaction.js';
import type { RawResult } from './values.js';

export const writeConflictError = (): Error =>
  sqliteError(
    'BUSY',
    'another write committed first, and nothing of this transaction was stored. Run it again. If one of its statements takes a second or more, give it a longer timeout',
  );

const overBudgetError = (): Error =>
  sqliteError('FULL', "the statement would grow this in-memory database beyond the node's memory budget. Delete data, or raise the budget");

/**
 * A batch of transactions that ran on the local replica but are not in the log yet. Their changes form a draft. If the connection is needed
 * for anything else, the draft is rolled back, and replayed before the next statement.
 */
export class SpeculativeTransactions {
  #base: number;
  /** The transaction that has begun and not ended. */
  #state: TransactionState | undefined;
  /** That transaction's changes in the draft. */
  #open: OpenTransaction | undefined;
  /** The submitted log entry that awaits its result: its id, and how many of the finished transactions it contains. */
  #inFlight: { readonly id: string; readonly count: number } | undefined;
  #isInvalid = false;
  /** True after the first rollback. Each transaction then starts with a savepoint, so that later rollbacks need not replay the batch. */
  #usesSavepoints = false;

  /** `finished` holds the transactions that have written and committed locally, until the replica has applied them. */
  constructor(
    private readonly database: () => Database,
    readonly options: BatchOptions,
    readonly finished: LoggedTransaction[] = [],
  ) {
    this.#base = database().base;
  }

  /** The `Database.base` on which the unsent transactions ran. Undefined if another write came first, so that they cannot commit. */
  get base(): number | undefined {
    const db = this.database();
    if (this.#inFlight !== undefined && db.base === this.#base + 1 && db.turn.lastWrite === this.#inFlight.id) {
      this.finished.splice(0, this.#inFlight.count);
      this.#inFlight = undefined;
      this.#base++;
    }
    this.#isInvalid ||= db.base !== this.#base;
    return this.#isInvalid ? undefined : this.#base;
  }

  /** True while the replica is about to apply some of the finished transactions. */
  get hasEntryInFlight(): boolean {
    return this.base !== undefined && this.#inFlight !== undefined;
  }

  markSent(id: string, count: number): void {
    if (count > 0) this.#inFlight = { id, count };
  }

  /** Marks the batch as unable to commit, because its log entry was rejected or its outcome is unknown. */
  invalidate(): void {
    this.#isInvalid = true;
  }

  begin(state: TransactionState): void {
    this.#state = state;
  }

  execute(request: StatementRequest, mayRunHere: MayRunHere): RawResult | undefined {
    try {
      return this.resume().execute(request, mayRunHere);
    } catch (error) {
      throw errorCodeOf(error) === 'SQLITE_FULL' && this.database().path === undefined ? overBudgetError() : error;
    }
  }

  /** Commits the open transaction locally. If this throws, call `rollback`. */
  commit(): void {
    this.resume().commit();
    this.markCommitted();
  }

  /** Ends the open transaction, whose changes are in this process's draft or in that of a child process. */
  markCommitted(): void {
    const state = this.#state as TransactionState;
    if (state.statements.length > 0) this.finished.push(toLoggedTransaction(state));
    this.#state = this.#open = undefined;
  }

  rollback(): void {
    const open = this.#open;
    this.#state = this.#open = undefined;
    this.#usesSavepoints = true;
    if (open !== undefined && this.database().runner.drafts.isOpenFor(this)) open.rollback();
  }

  /** Call it once all transactions are in the log entry `id`. Where that is safe, it keeps the draft, to spare the replica a replay. */
  keepDraftFor(id: string): void {
    // Only a replay clears SQLite's count of deferred foreign key violations, which could otherwise fail the commit that several log
    // entries share.
    const canKeep = this.finished.length > 0 && this.finished.every(([, , defersKeys]) => !defersKeys);
    if (!canKeep || !this.database().runner.drafts.keepForEntry(this, id)) this.rollBackDraft();
  }

  rollBackDraft(): void {
    this.database().runner.drafts.close();
  }

  /** Makes the connection hold the changes of the batch, replaying them if they were rolled back. */
  resume(): OpenTransaction {
    if (this.base === undefined) throw writeConflictError();
    const db = this.database();
    const state = this.#state as TransactionState;
    try {
      if (!db.runner.drafts.isOpenFor(this)) {
        this.#open = undefined;
        db.beginDraft(this, this.options.areKeysOff, this.options.maxGrowthBytes);
        for (const transaction of this.finished) db.executor.replay(transaction);
      }
      // A savepoint also flushes the write buffers of virtual tables, which must not depend on earlier transactions.
      this.#open ??= new OpenTransaction(db, state, this.options, this.#usesSavepoints || !db.runner.isSchemaStateless);
      return this.#open;
    } catch (error) {
      // The transactions might also fail on the other replicas, so they must not reach the log.
      this.invalidate();
      db.runner.drafts.close();
      throw error;
    }
  }
}
