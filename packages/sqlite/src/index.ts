/** `@synod/sqlite`: SQLite, replicated inside your own processes. */
export { drizzleClient } from './adapters/drizzle.js';
export { type KyselyModule, kyselyDialect } from './adapters/kysely.js';
export { type Exported, type ExportOptions, exportFile } from './admin/export-file.js';
export type { Db } from './legacy/call-types.js';
export { type Sqlite, sqlite } from './legacy/sqlite.js';
export type {
  ImportProgress,
  ManualSqlTransaction,
  SqlClient,
  SqlExecuteOptions,
  SqlStatement,
  SqlStatementOptions,
  SqlStatus,
  SqlTransaction,
  SqlTransactionOptions,
} from './statements/api.js';
export { SqliteDatabase, type SqliteDatabaseOptions, sqliteDatabase } from './statements/sqlite-database.js';
export type { SqlArguments, SqlResult, SqlValue } from './statements/values.js';
export { TransactionError } from './transaction-error.js';
