import { sqliteError } from '../result-codes.js';
import { quoteIdentifier } from '../sql-text.js';
import type { SqlStatement, SqlTransaction } from '../statements/api.js';
import { emptyResult, type SqlResult, type SqlValue, withRows } from '../statements/values.js';

/*
 * Drizzle selects the pending migrations before its transaction, so another node may have applied some of them since. The statements of a
 * migration file have no arguments. Each file is followed by a statement with arguments, which records it in the migrations table.
 */

/** The record of the versions before 0.34, which pass their migrations to `batch`. */
const OLD_RECORD = /^INSERT INTO ".+" \("hash", "created_at"\) VALUES\(\?, \?\)$/;
const ADD_COLUMN = /^\s*alter\s+table\s+"((?:[^"]|"")+)"\s+add\s+(?:column\s+)?"(\w+)"/i;

const hasArguments = ({ args }: SqlStatement): boolean => Object.keys(args ?? {}).length > 0;

export const isBatchOfMigrations = (statements: readonly SqlStatement[]): boolean =>
  statements.length > 1 &&
  statements.every((statement) => !hasArguments(statement) || OLD_RECORD.test(statement.sql)) &&
  OLD_RECORD.test(statements.at(-1)?.sql ?? '');

const unknownMigratorError = (): Error =>
  sqliteError(
    'MISUSE',
    'this version of Drizzle records its migrations in an unknown way, so several nodes could each apply them. Use drizzle-orm 0.30 to 1.0. Nothing was written',
  );

/** Returns the columns of a migrations table, or undefined for any other table. */
const migrationColumnsOf = async (tx: SqlTransaction, table: string): Promise<readonly unknown[] | undefined> => {
  const columns = (await tx.execute('SELECT name FROM pragma_table_info(?)', [table])).values.flat();
  return columns.includes('hash') && columns.includes('created_at') ? columns : undefined;
};

/** Returns the table that a statement writes first, according to SQLite. */
const targetOf = async (tx: SqlTransaction, { sql, args }: SqlStatement): Promise<string | undefined> => {
  const { rows } = await tx.execute<{ opcode: string; p2: number }>(`EXPLAIN ${sql}`, args);
  const page = rows.find(({ opcode }) => opcode === 'OpenWrite')?.p2;
  return (await tx.execute('SELECT tbl_name FROM sqlite_schema WHERE rootpage = ?', [page])).values[0]?.[0] as string | undefined;
};

/** Tries a record, and returns true if the table already has one for the same migration. Throws if the statement is not a record. */
const isRecorded = async (tx: SqlTransaction, record: SqlStatement): Promise<boolean> => {
  const table = await targetOf(tx, record);
  if (table === undefined || (await migrationColumnsOf(tx, table)) === undefined) throw unknownMigratorError();
  const rowsOf = async (where: string, args: readonly SqlValue[]) =>
    (await tx.execute<Record<string, SqlValue>>(`SELECT * FROM ${quoteIdentifier(table)} WHERE ${where}`, args)).rows;
  const last = (await tx.execute(`SELECT coalesce(max(rowid), 0) FROM ${quoteIdentifier(table)}`)).values[0]?.[0] as number;
  await tx.execute('SAVEPOINT record');
  await tx.execute(record.sql, record.args);
  const [row, ...others] = await rowsOf('rowid > ?', [last]);
  await tx.execute('ROLLBACK TO record');
  await tx.execute('RELEASE record');
  if (row?.created_at == null || others.length > 0) throw unknownMigratorError();
  // Drizzle 1.0 identifies a migration by its name, and earlier versions by its time.
  const key = row.name == null ? 'created_at' : 'name';
  return (await rowsOf(`${key} = ?`, [row[key]])).length > 0;
};

/** Splits the statements into the units that are applied or skipped as a whole. */
const unitsOf = async (tx: SqlTransaction, statements: readonly SqlStatement[]) => {
  // Drizzle 1.0 first adds columns to the migrations table of an earlier version.
  const [, table, column] = ADD_COLUMN.exec(statements[0]?.sql ?? '') ?? [];
  const columns = table === undefined ? undefined : await migrationColumnsOf(tx, table.replaceAll('""', '"'));
  if (columns !== undefined && (column === 'name' || column === 'applied_at') && !statements.some(({ sql }) => /^\s*insert\b/i.test(sql)))
    return [{ statements, isApplied: async () => columns.includes(column) }];
  const ends = statements.flatMap((statement, i) => (hasArguments(statement) ? [i + 1] : []));
  if (ends.at(-1) !== statements.length) throw unknownMigratorError();
  return ends.map((end, i) => ({
    statements: statements.slice(ends[i - 1] ?? 0, end),
    isApplied: () => isRecorded(tx, statements[end - 1] as SqlStatement),
  }));
};

/** Runs the migrations that are not applied yet. Throws `TransactionError` (`SQLITE_MISUSE`) if it cannot determine which those are. */
export const migrateOnce = async (tx: SqlTransaction, statements: readonly SqlStatement[]): Promise<SqlResult[]> => {
  const results: SqlResult[] = [];
  const units = await unitsOf(tx, statements);
  // Check all before running any, because two migrations may have the same time. The record of the first would then hide the second.
  const applied: boolean[] = [];
  for (const unit of units) applied.push(await unit.isApplied());
  for (const [i, unit] of units.entries())
    for (const { sql, args } of unit.statements) results.push(applied[i] ? withRows(emptyResult()) : await tx.execute(sql, args));
  return results;
};
