import { Database } from '../database.js';
import { useDriverModule } from '../load-driver.js';
import type { StatementRequest } from './compiled-statement.js';
import { type LoggedStatement, type LoggedTransaction, type SqlLogEntry, unpackTransactions } from './entry.js';
import type { BatchOptions, TransactionState } from './open-transaction.js';
import { RESULT_LIMIT } from './result-limit.js';
import { SpeculativeTransactions } from './speculative-transactions.js';
import { asTransactionError, emptyResult, type RawResult } from './values.js';

/** The URL from which a child process imports this module. Undefined in a bundle, whose import would start the application again. */
export const CHILD_REPLICA_URL = /\/child-replica\.js$/.test(import.meta.url ?? '') ? import.meta.url : undefined;

export type TransactionStep = StatementRequest | 'commit';

/** The outcome of a step, and its effect on the transaction's state. */
export interface StepReply {
  readonly outcome: RawResult | { readonly code: string; readonly message: string };
  readonly state: Omit<TransactionState, 'statements'>;
  readonly keptStatements: number;
  readonly newStatements: readonly LoggedStatement<string>[];
  readonly isBatchValid: boolean;
}

/**
 * A child process's access to a node's database: a connection to its file, or a copy if it is in memory. It runs transactions with the same
 * code as the node, and never commits one. The node calls these methods through `SqlProcess.callReplica`.
 */
export class ChildReplica {
  #db!: Database;
  #batch!: SpeculativeTransactions;
  #state!: TransactionState;

  /** The arguments are the node's driver, and its limit on the size of a result. */
  constructor(driverModule: string, maxBytes: number) {
    useDriverModule(driverModule);
    Object.assign(RESULT_LIMIT, { maxBytes });
  }

  open(source: string | Uint8Array): void {
    this.#db?.close();
    this.#db = new Database(typeof source === 'string' ? source : Buffer.from(source.buffer, source.byteOffset, source.length));
  }

  /** Updates the copy of an in-memory database. */
  applyEntries(entries: readonly SqlLogEntry[]): void {
    this.#db.begin();
    for (const transaction of entries.flatMap(unpackTransactions)) this.#db.executor.replay(transaction);
    this.#db.commit();
  }

  read(requests: readonly StatementRequest[]): readonly RawResult[] {
    // An open batch is replayed at its next step. The reader would otherwise make another copy, which `applyEntries` does not update.
    this.#db.runner.drafts.close();
    return this.#db.reader.read(requests, () => true) as RawResult[];
  }

  beginBatch(options: BatchOptions, finished: LoggedTransaction[]): void {
    this.#batch = new SpeculativeTransactions(() => this.#db, options, finished);
  }

  /** `newState` begins a transaction. */
  runStep(step: TransactionStep, newState?: TransactionState): StepReply {
    if (newState !== undefined) this.#batch.begin((this.#state = newState));
    const before = this.#state.statements.length;
    let outcome: StepReply['outcome'] = emptyResult();
    try {
      if (step === 'commit') this.#batch.commit();
      else outcome = this.#batch.execute(step, () => true) as RawResult;
    } catch (error) {
      const { code, message } = asTransactionError(error);
      outcome = { code, message };
    }
    const { statements, ...state } = this.#state;
    const keptStatements = Math.min(before, statements.length);
    return { outcome, state, keptStatements, newStatements: statements.slice(before), isBatchValid: this.#batch.base !== undefined };
  }

  endTransaction(how: 'commit' | 'rollback'): void {
    this.#batch[how]();
  }

  /** Releases SQLite's write lock. */
  rollBackBatch(): void {
    this.#batch.rollBackDraft();
  }
}
