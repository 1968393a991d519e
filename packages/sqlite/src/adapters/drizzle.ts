import { sqliteError } from '../result-codes.js';
import type { SqlClient, SqlStatement, SqlTransaction } from '../statements/api.js';
import type { SqlResult } from '../statements/values.js';

/** The statement with which Drizzle's migrator ends each migration. Its second argument identifies the migration. */
const RECORD_MIGRATION = /^INSERT INTO (".+") \("hash", "created_at"\) VALUES\(\?, \?\)$/;

/** Converts a result into a libSQL result set, whose rows are objects that can also be read as arrays. */
const resultSet = ({ columns, rows, values, rowsAffected, lastInsertRowid }: SqlResult) => ({
  columns,
  rows: rows.map((row, r) => {
    const cells = values[r] as unknown[];
    for (const [i, value] of cells.entries()) Object.defineProperty(row, i, { value });
    return Object.defineProperty(row, 'length', { value: cells.length, enumerable: false });
  }),
  rowsAffected,
  lastInsertRowid: lastInsertRowid === undefined ? undefined : BigInt(lastInsertRowid),
});

const executeOn =
  (target: SqlTransaction) =>
  async ({ sql, args }: SqlStatement) =>
    resultSet(await target.execute(sql, args));

/**
 * Runs migrations, skipping any that are already applied. Drizzle selects the pending migrations before its transaction, so another node
 * may have applied some of them since.
 */
const migrateOnce = async (tx: SqlTransaction, statements: readonly SqlStatement[]) => {
  const results: ReturnType<typeof resultSet>[] = [];
  let first = 0;
  for (const [i, { sql, args }] of statements.entries()) {
    const [, table] = RECORD_MIGRATION.exec(sql) ?? [];
    if (table === undefined && i < statements.length - 1) continue;
    const [, createdAt] = table === undefined ? [] : (args as readonly number[]);
    const isApplied = table !== undefined && (await tx.execute(`SELECT 1 FROM ${table} WHERE created_at = ?`, [createdAt])).rows.length > 0;
    for (const statement of statements.slice(first, i + 1)) results.push(await executeOn(tx)(isApplied ? { sql: '' } : statement));
    first = i + 1;
  }
  return results;
};

const clientOf = (target: SqlClient | SqlTransaction): SqlClient => {
  if ('begin' in target) return target;
  throw sqliteError(
    'MISUSE',
    'this Drizzle client is already in a transaction; pass the database for batches, transactions and migrations',
  );
};

/**
 * Adapts the database to the client interface that `drizzle-orm/libsql` takes: `drizzle(drizzleClient(node.of(shop)))`. It has only the
 * methods that Drizzle calls. `timeout` is the max total time in ms for all pending migrations, 60,000 by default. Given a transaction,
 * such as a read-only one, it runs single queries in that transaction.
 */
export const drizzleClient = <Client = never>(db: SqlClient | SqlTransaction, migrations: { readonly timeout?: number } = {}): Client =>
  ({
    execute: executeOn(db),
    batch: async (statements: readonly SqlStatement[]) => (await clientOf(db).batch(statements)).map(resultSet),
    migrate: async (statements: readonly SqlStatement[]) => {
      if (statements.length === 0) return [];
      const { timeout = 60_000 } = migrations;
      return clientOf(db).transaction((tx) => migrateOnce(tx, statements), { foreignKeys: false, timeout, deadline: timeout });
    },
    transaction: async () => {
      const tx = await clientOf(db).begin();
      return { execute: executeOn(tx), commit: tx.commit, rollback: tx.rollback };
    },
  }) as Client;
