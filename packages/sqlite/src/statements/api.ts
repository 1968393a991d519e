import type { QueryOptions, SubmitOptions } from '@synod/core';
import type { SqlArguments, SqlResult } from './values.js';

/** Options of one statement. */
export interface SqlStatementOptions {
  /** Returns integers as bigints. As numbers, those above 2^53 are rounded. */
  readonly bigints?: boolean;
}

/** Options of a statement outside a transaction. */
export type SqlExecuteOptions = SqlStatementOptions & Pick<QueryOptions, 'deadline' | 'consistency'>;

/** A statement of a batch. */
export interface SqlStatement extends SqlStatementOptions {
  readonly sql: string;
  readonly args?: SqlArguments;
}

/** Options of a transaction. `deadline` (15,000 ms) limits the wait for the turn, and then the wait for the commit. */
export interface SqlTransactionOptions extends SubmitOptions {
  /** ms for which it may stay open: 5,000 by default, and 60,000 with `readOnly` or without `foreignKeys`. */
  readonly timeout?: number;
  /** With `false`, foreign keys have no actions and are checked only at the end, as a migration that rebuilds a table needs it. */
  readonly foreignKeys?: boolean;
  /** Reads a snapshot in another thread, and blocks no writer. */
  readonly readOnly?: boolean;
}

/** The statements of an open transaction. */
export interface SqlTransaction {
  /** If it rejects, that statement has no effect, and the transaction stays open. */
  execute<Row = Record<string, unknown>>(sql: string, args?: SqlArguments, options?: SqlStatementOptions): Promise<SqlResult<Row>>;
}

/** A transaction that its caller ends. */
export interface ManualSqlTransaction extends SqlTransaction {
  /** Resolves once the transaction is durable on a majority. */
  commit(): Promise<void>;
  /** Does nothing after `commit`. Rejects if the cluster cannot confirm what the transaction has read. */
  rollback(): Promise<void>;
}

/** How far an import has come. `rows` and `totalRows` count all tables. */
export interface ImportProgress {
  readonly table: string;
  readonly rows: number;
  readonly totalRows: number;
}

/** Which nodes hold and await the turn to write. */
export interface SqlStatus {
  readonly holder: string | undefined;
  readonly waiting: readonly string[];
}

/**
 * A replicated database, on any node that has a replica. Transactions are serializable. Calls reject with `TransactionError`, which has
 * SQLite's code and means that nothing was stored, or with the errors of any call to a group.
 */
export interface SqlClient {
  /** Runs one statement as a transaction. `consistency` applies to a read. */
  execute<Row = Record<string, unknown>>(sql: string, args?: SqlArguments, options?: SqlExecuteOptions): Promise<SqlResult<Row>>;
  /** Runs the statements as one transaction. */
  batch(statements: readonly (string | SqlStatement)[], options?: Omit<SqlTransactionOptions, 'readOnly'>): Promise<SqlResult[]>;
  /** Calls `run` once. Commits if it resolves, and rolls back if it rejects. */
  transaction<T>(run: (tx: SqlTransaction) => T | Promise<T>, options?: SqlTransactionOptions): Promise<T>;
  /** For libraries that commit and roll back themselves. */
  begin(options?: SqlTransactionOptions): Promise<ManualSqlTransaction>;
  /** Copies an SQLite file into this database, which must be empty. Call it on one node, before the application uses the database. */
  importFile(path: string, options?: { readonly onProgress?: (progress: ImportProgress) => void }): Promise<void>;
  /** As the replica of this node knows it. */
  status(): Promise<SqlStatus>;
}
