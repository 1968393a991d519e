/** `@synod/sqlite`: SQLite, replicated inside your own processes. */
export { drizzleClient } from './adapters/drizzle.js';
export { type KyselyModule, kyselyDialect } from './adapters/kysely.js';
/** @internal */
export { type AdminResult, type DatabaseAdmin, importRemotely, type JsonSqlValue } from './admin/database-admin.js';
export { type Exported, type ExportOptions, exportFile } from './admin/export-file.js';
export * from './deprecated.js';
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
