import { sqliteError } from '../result-codes.js';
import { quoteIdentifier } from '../sql-text.js';
import { TransactionError } from '../transaction-error.js';
import type { SqlClient, SqlStatement, SqlTransaction } from './api.js';
import type { SqlArguments } from './values.js';

/**
 * Name of a table that exists only during an import. Its single row holds the id of the import and the names of its virtual tables. Guard
 * triggers refuse all other writes to the ordinary tables, so the next import can drop them without losing an acknowledged write.
 */
export const IMPORT_MARKER_TABLE = 'synod_import_in_progress';
const GUARD_PREFIX = 'synod_import_guard_';
const GUARDS = `sqlite_schema WHERE type = 'trigger' AND name GLOB '${GUARD_PREFIX}*'`;
/** A condition on `sqlite_schema` that selects the ordinary tables of an unfinished import, and their indexes. */
export const IMPORTED_TABLES = `tbl_name IN (SELECT tbl_name FROM main.${GUARDS})`;
export const GUARD_MESSAGE = 'an import has not finished; wait for it, or run it again';
const CHANGED_MESSAGE = 'a table was changed during its import; stop the application, and import again';
/** Max time in ms for the replicas to build one index. */
const INDEX_DEADLINE_MS = 3_600_000;

/** One step of a file import: a SQL statement that runs once per argument list in `rows`, or once without arguments. */
export interface ImportStep {
  readonly sql: string;
  readonly rows?: readonly SqlArguments[];
}

/** A request that a file import sends to the target database. Each request runs as one transaction. */
export type ImportRequest =
  | {
      readonly kind: 'begin';
      readonly id: string;
      readonly tables: readonly { readonly name: string; readonly isVirtual: boolean }[];
      readonly steps: readonly ImportStep[];
    }
  | { readonly kind: 'rows' | 'index' | 'finish'; readonly id: string; readonly steps: readonly ImportStep[] };

/** The database that an import writes to, in this process or behind an operator port. */
export interface ImportTarget {
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
  send(request: ImportRequest): Promise<void>;
}

/**
 * The client operations that an import needs. The unchecked ones skip the foreign key check, because the import has already checked
 * the whole file.
 */
export interface ImportClient extends Pick<SqlClient, 'execute'> {
  transactionUnchecked(run: (tx: SqlTransaction) => Promise<void>): Promise<void>;
  batchUnchecked(statements: readonly SqlStatement[], deadline?: number): Promise<unknown>;
}

/** Returns a step that fails unless the table is empty, is defined by `sql`, and has no other indexes than those of its constraints. */
export const requireUnchanged = (table: string, sql: string): ImportStep => ({
  sql: `UPDATE ${IMPORT_MARKER_TABLE} SET is_locked = NULL WHERE EXISTS (SELECT 1 FROM ${quoteIdentifier(table)})
    OR (SELECT group_concat(sql) FROM sqlite_schema WHERE tbl_name = ? AND type <> 'trigger') IS NOT ?`,
  rows: [[table, sql]],
});

const statementsOf = (steps: readonly ImportStep[]): readonly SqlStatement[] =>
  steps.flatMap(({ sql, rows = [[]] }) => rows.map((args) => ({ sql, args })));

const guardsOf = (table: string, nth: number): readonly SqlStatement[] =>
  ['INSERT', 'UPDATE', 'DELETE'].map((event) => ({
    sql: `CREATE TRIGGER ${GUARD_PREFIX}${nth}_${event} BEFORE ${event} ON ${quoteIdentifier(table)} WHEN (SELECT is_locked FROM ${IMPORT_MARKER_TABLE}) BEGIN SELECT RAISE(ABORT, '${GUARD_MESSAGE}'); END`,
  }));

/**
 * Drops the tables of an unfinished import, and throws unless the database is then empty. A table that lacks the import's write-blocking
 * triggers is kept, because the application may have recreated it and written to it.
 */
const makeEmpty = async (tx: SqlTransaction): Promise<void> => {
  const { rows: marker } = await tx.execute<{ name: string }>(`PRAGMA table_info(${IMPORT_MARKER_TABLE})`);
  // Drop tables only if the marker table has a `virtual_tables` column. Imports by earlier releases had neither that column nor
  // write-blocking triggers.
  if (marker.some(({ name }) => name === 'virtual_tables')) {
    const { values } = await tx.execute(
      `SELECT tbl_name FROM ${GUARDS} UNION SELECT value FROM ${IMPORT_MARKER_TABLE}, json_each(virtual_tables)`,
    );
    for (const table of [...values.flat(), IMPORT_MARKER_TABLE]) await tx.execute(`DROP TABLE IF EXISTS ${quoteIdentifier(String(table))}`);
  }
  const { rows } = await tx.execute<{ name: string }>('SELECT name FROM sqlite_schema');
  const used = rows.find(({ name }) => !/^(_synod|sqlite_)/.test(name));
  if (used !== undefined)
    throw sqliteError(
      'MISUSE',
      `only an empty database can import a file, and this one has ${used.name}. Import before the application runs its migrations`,
    );
};

const begin = (db: ImportClient, { id, tables, steps }: Extract<ImportRequest, { kind: 'begin' }>): Promise<void> =>
  db.transactionUnchecked(async (tx) => {
    await makeEmpty(tx);
    const virtualTables = tables.filter(({ isVirtual }) => isVirtual).map(({ name }) => name);
    for (const { sql, args } of [
      {
        sql: `CREATE TABLE ${IMPORT_MARKER_TABLE} (id NOT NULL, is_locked CONSTRAINT "${CHANGED_MESSAGE}" CHECK (is_locked NOT NULL), virtual_tables)`,
      },
      { sql: `INSERT INTO ${IMPORT_MARKER_TABLE} VALUES (?, 1, ?)`, args: [id, JSON.stringify(virtualTables)] },
      ...statementsOf(steps),
      // SQLite allows no triggers on virtual tables, so `OpenTransaction` guards those.
      ...tables.flatMap(({ name, isVirtual }, nth) => (isVirtual ? [] : guardsOf(name, nth))),
    ])
      await tx.execute(sql, args);
  });

const dropGuards = async (db: ImportClient): Promise<readonly SqlStatement[]> => {
  const { values } = await db.execute(`SELECT name FROM ${GUARDS}`);
  return [...values.map(([name]) => ({ sql: `DROP TRIGGER ${name}` })), { sql: `DROP TABLE ${IMPORT_MARKER_TABLE}` }];
};

const isCurrent = (db: ImportClient, id: string): Promise<boolean> =>
  db.execute(`SELECT 1 FROM ${IMPORT_MARKER_TABLE} WHERE id = ?`, [id]).then(
    ({ rows }) => rows.length > 0,
    // SQLITE_ERROR means that the marker table is gone, so this import is over. After any other error, assume that it is still current.
    (error: unknown) => !(error instanceof TransactionError && error.code === 'SQLITE_ERROR'),
  );

const write = async (db: ImportClient, { kind, id, steps }: ImportRequest): Promise<void> => {
  // Unlock the import's write-blocking triggers for this transaction. The statement fails if a later import has taken over, by replacing
  // this import's id in the marker table or by dropping that table.
  const unlock = { sql: `UPDATE ${IMPORT_MARKER_TABLE} SET is_locked = 0, id = CASE id WHEN ? THEN id END`, args: [id] };
  const end = kind === 'finish' ? await dropGuards(db) : [{ sql: `UPDATE ${IMPORT_MARKER_TABLE} SET is_locked = 1` }];
  try {
    await db.batchUnchecked([unlock, ...statementsOf(steps), ...end], kind === 'index' ? INDEX_DEADLINE_MS : undefined);
  } catch (error) {
    if (error instanceof TransactionError && !(await isCurrent(db, id)))
      throw sqliteError('ABORT', 'another import has replaced this one; run only one at a time');
    throw error;
  }
};

/** Returns the import target that writes through a node's own client. */
export const importTargetOf = (db: ImportClient, maxBytes: number): ImportTarget => ({
  maxBytes,
  send: (request) => (request.kind === 'begin' ? begin(db, request) : write(db, request)),
});
