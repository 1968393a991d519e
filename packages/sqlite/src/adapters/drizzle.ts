import { sqliteError } from '../result-codes.js';
import type { SqlClient, SqlStatement, SqlTransaction } from '../statements/api.js';
import { TransactionScope } from '../statements/transaction-scope.js';
import type { SqlResult } from '../statements/values.js';
import { isBatchOfMigrations, migrateOnce } from './drizzle-migrations.js';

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

const RELATIONAL_QUERY = /^select .*\bjsonb?_(array|object)\(/s;
/** Matches the strings and numbers of a JSON text. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const hasUnsafeInteger = (json: unknown): boolean =>
  typeof json === 'string' &&
  /\d{16}/.test(json) &&
  (json.match(JSON_TOKEN) ?? []).some((token) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)));

/** Drizzle's relational queries select the related rows as JSON, and parse that with `JSON.parse`, which would round large integers. */
const checkRelations = (sql: string, result: SqlResult): SqlResult => {
  if (!RELATIONAL_QUERY.test(sql)) return result;
  for (const [i, column] of result.columns.entries())
    if (sql.includes(`) as "${column}"`) && result.values.some((row) => hasUnsafeInteger(row[i])))
      throw sqliteError(
        'MISUSE',
        `the relation "${column}" has an integer beyond 2^53, which Drizzle would round. Read it with select() and a join, or leave that column out`,
      );
  return result;
};

const executeOn =
  (target: SqlTransaction) =>
  async ({ sql, args }: SqlStatement) =>
    resultSet(checkRelations(sql, await target.execute(sql, args)));

const clientOf = (target: SqlClient | SqlTransaction): SqlClient => {
  if ('begin' in target) return target;
  throw sqliteError(
    'MISUSE',
    'this Drizzle client is already in a transaction; pass the database for batches, transactions and migrations',
  );
};

/**
 * Adapts the database to the client interface that `drizzle-orm/libsql` takes: `drizzle({ client: drizzleClient(node.of(shop)) })`. It has
 * only the methods that Drizzle calls. `timeout` is the max total time in ms for all pending migrations, 60,000 by default. Given a
 * transaction, such as a read-only one, it runs single queries in that transaction.
 */
export const drizzleClient = <Client = never>(db: SqlClient | SqlTransaction, migrations: { readonly timeout?: number } = {}): Client => {
  const migrate = async (statements: readonly SqlStatement[]) => {
    if (statements.length === 0) return [];
    // Without a timeout, the migrations need no child process.
    const { timeout } = migrations;
    const options = { foreignKeys: false, deadline: timeout ?? 60_000, ...(timeout !== undefined && { timeout }) };
    const results = await clientOf(db).transaction((tx) => migrateOnce(tx, statements), options);
    return results.map(resultSet);
  };
  const batch = async (statements: readonly SqlStatement[]) => {
    const run = async (tx: SqlTransaction) => {
      const results = [];
      for (const statement of statements) results.push(await executeOn(tx)(statement));
      return results;
    };
    // A refusal must precede the commit, so a batch with both relations and writes runs as a transaction.
    if (statements.some(({ sql }) => RELATIONAL_QUERY.test(sql)) && statements.some(({ sql }) => !sql.startsWith('select ')))
      return clientOf(db).transaction(run);
    const results = await clientOf(db).batch(statements);
    return results.map((result, i) => resultSet(checkRelations((statements[i] as SqlStatement).sql, result)));
  };
  const begin = async (scope: TransactionScope) => {
    const tx = await clientOf(db).begin();
    const end = (how: 'commit' | 'rollback') => (): Promise<void> => {
      scope.close();
      return tx[how]();
    };
    return { execute: executeOn(tx), commit: end('commit'), rollback: end('rollback') };
  };
  return {
    execute: executeOn(db),
    batch: async (statements: readonly SqlStatement[]) => (isBatchOfMigrations(statements) ? migrate(statements) : batch(statements)),
    migrate,
    transaction: () => {
      const scope = new TransactionScope(db);
      return scope.enterWhenAwaited(begin(scope));
    },
  } as Client;
};
