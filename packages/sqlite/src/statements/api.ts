import type { QueryOptions, SubmitOptions } from '@synod/core';
import type { Observable } from 'rxjs';
import type { SqlArguments, SqlResult } from './values.js';

/** Options of one statement. */
export interface SqlStatementOptions {
  /** If true, all integers are returned as bigints. By default, only those beyond `Number.MAX_SAFE_INTEGER` are. */
  readonly bigints?: boolean;
}

/** Options of a statement outside a transaction. */
export type SqlExecuteOptions = SqlStatementOptions &
  Pick<QueryOptions, 'deadline' | 'consistency'> &
  Pick<SqlTransactionOptions, 'timeout' | 'readOnly'>;

/** A statement of a batch. */
export interface SqlStatement extends SqlStatementOptions {
  readonly sql: string;
  readonly args?: SqlArguments;
}

/**
 * Options of a transaction. `deadline` (default 15,000 ms) limits the wait for the write turn. It then separately limits the wait for the
 * commit.
 */
export interface SqlTransactionOptions extends SqlStatementOptions, Pick<SubmitOptions, 'deadline'> {
  /**
   * Max time in ms that the transaction may stay open. Default: 5,000, or 60,000 with `readOnly` or `foreignKeys: false`. If you pass it, the
   * statements run in a child process, which costs more CPU time but can be stopped. Their time there is limited separately, to the same
   * value.
   */
  readonly timeout?: number;
  /** If false, foreign key actions are disabled and the keys are checked only at the end. A migration that rebuilds a table needs this. */
  readonly foreignKeys?: boolean;
  /** If true, statements that write are refused. A transaction then reads a snapshot in a child process, and does not block writers. */
  readonly readOnly?: boolean;
}

/** Executes statements in an open transaction. */
export interface SqlTransaction {
  /** Runs one statement. If it rejects, the statement has no effect and the transaction stays open. */
  execute<Row = Record<string, unknown>>(sql: string, args?: SqlArguments, options?: SqlStatementOptions): Promise<SqlResult<Row>>;
}

/** A transaction that the caller commits or rolls back explicitly. With `await using`, it rolls back at the end of the block unless it has committed. */
export interface ManualSqlTransaction extends SqlTransaction, AsyncDisposable {
  /** Commits the transaction. Resolves once it is durable on a majority. */
  commit(): Promise<void>;
  /**
   * Rolls the transaction back; a no-op after `commit`. Rejects if the cluster cannot confirm that the rows which the transaction read were
   * current.
   */
  rollback(): Promise<void>;
}

/** Progress of an import. `rows` and `totalRows` count across all tables. */
export interface ImportProgress {
  readonly table: string;
  readonly rows: number;
  readonly totalRows: number;
}

/** The state of the write turn: which node holds it, and which nodes are waiting for it. */
export interface SqlStatus {
  readonly holder: string | undefined;
  readonly waiting: readonly string[];
}

/**
 * Client of a replicated SQLite database, available on any node that has a replica. Transactions are serializable. Calls reject with
 * `TransactionError`, which carries SQLite's code and means that nothing was stored, or with the usual errors of a call to a group.
 */
export interface SqlClient {
  /** Runs one statement as a transaction. `consistency` applies only to reads. */
  execute<Row = Record<string, unknown>>(sql: string, args?: SqlArguments, options?: SqlExecuteOptions): Promise<SqlResult<Row>>;
  /** Runs the statements as one transaction. */
  batch(statements: readonly (string | SqlStatement)[], options?: SqlTransactionOptions): Promise<SqlResult[]>;
  /** Runs a transaction by calling `run` once. Commits if `run` resolves, and rolls back if it rejects. Inside it, write through `tx`. */
  transaction<T>(run: (tx: SqlTransaction) => T | Promise<T> | Observable<T>, options?: SqlTransactionOptions): Promise<T>;
  /** Starts a manual transaction, for libraries that commit and roll back themselves. */
  begin(options?: SqlTransactionOptions): Promise<ManualSqlTransaction>;
  /** Copies an SQLite file into this database, which must be empty. Call it on one node, before the application uses the database. */
  importFile(path: string, options?: { readonly onProgress?: (progress: ImportProgress) => void }): Promise<void>;
  /** Returns which node holds the write turn and which nodes wait for it, according to this node's replica. */
  status(): Promise<SqlStatus>;
}
