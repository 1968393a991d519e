import { type Connection, connect } from '../driver.js';
import { sqliteError } from '../result-codes.js';
import { quoteIdentifier, stripCommentsAndQuoted } from '../sql-text.js';
import type { ImportProgress, SqlStatement } from './api.js';
import { planOf } from './plan.js';
import type { SqlValue } from './values.js';

/** Name of a table that exists only during an import. It prevents a second import, and reveals an interrupted one. */
const IMPORT_MARKER_TABLE = 'synod_import_in_progress';
const MAX_BATCH_BYTES = 96 * 1024;
/** Upper bounds in bytes of the encoding overhead per row and per value. */
const ROW_OVERHEAD_BYTES = 24;
const VALUE_OVERHEAD_BYTES = 9;

/** The database that an import writes to. */
export interface ImportTarget {
  /** Runs the statements in one transaction in which foreign keys are neither enforced nor checked. */
  write(statements: readonly SqlStatement[]): Promise<unknown>;
  /**
   * Throws if the database has a user-defined table, view or trigger. Otherwise runs the statements in the same transaction as that check.
   */
  writeIfEmpty(statements: readonly SqlStatement[]): Promise<unknown>;
  /** Max size in bytes of one transaction. */
  readonly maxBytes: number;
}

type Definition = readonly [type: string, name: string, sql: string];

const DEFINITIONS = `
  SELECT type, name, sql FROM sqlite_schema
  WHERE sql IS NOT NULL AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '_synod*' AND name NOT IN (SELECT name FROM pragma_table_list WHERE type = 'shadow')
  ORDER BY rowid`;

const valueBytes = (value: unknown): number =>
  VALUE_OVERHEAD_BYTES + (typeof value === 'string' ? Buffer.byteLength(value) : value instanceof Uint8Array ? value.length : 0);

/** Returns the stored columns of a table, preceded by the rowid if no column is an alias for it. */
const columnsOf = (source: Connection, table: string): readonly string[] => {
  const columns = source.prepare('SELECT name FROM pragma_table_info(?)').pluck().all(table) as string[];
  const isWithoutRowid = source.prepare('SELECT wr FROM pragma_table_list(?)').pluck().get(table) === 1;
  const hasKey = source.prepare('SELECT 1 FROM pragma_table_info(?) WHERE pk').get(table) !== undefined;
  const hasKeyIndex = source.prepare("SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'").get(table) !== undefined;
  return [...(isWithoutRowid || (hasKey && !hasKeyIndex) ? [] : ['_rowid_']), ...columns.map(quoteIdentifier)];
};

/** Validates the source before anything is written, to reject a file that would fail partway through. Returns the number of rows. */
const checkSource = (source: Connection, definitions: readonly Definition[], maxBytes: number): number => {
  const refuse = (reason: string): never => {
    throw sqliteError('MISUSE', `the file cannot be imported: ${reason}`);
  };
  const violated = source.prepare('SELECT "table" FROM pragma_foreign_key_check').pluck().get();
  if (violated !== undefined) refuse(`rows of ${violated} violate a foreign key. PRAGMA foreign_key_check lists them`);
  let rows = 0;
  for (const [type, name, sql] of definitions) {
    planOf(sql);
    if (/^create virtual/i.test(sql)) refuse(`${name} is a virtual table. Drop it in a copy of the file, and build it again afterwards`);
    if (type !== 'table') continue;
    const columns = columnsOf(source, name);
    const size = columns.map((column) => `coalesce(octet_length(${column}), 0) + ${VALUE_OVERHEAD_BYTES}`);
    const [count, largest] = source
      .prepare(`SELECT count(*), max(${size.join('+')}) FROM ${quoteIdentifier(name)}`)
      .raw()
      .get() as [number, number];
    if (largest + 2 * Buffer.byteLength(sql) + 256 > maxBytes)
      refuse(`a row of ${name} has ${largest} bytes, and a transaction may have ${maxBytes}. Raise settings.commandBytes`);
    rows += count;
  }
  return rows;
};

function* batchesOf(source: Connection, table: string, maxBytes: number): Generator<readonly SqlStatement[]> {
  const columns = columnsOf(source, table);
  const sql = `INSERT INTO ${quoteIdentifier(table)} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`;
  let [batch, bytes]: [SqlStatement[], number] = [[], 0];
  for (const args of source
    .prepare(`SELECT ${columns.join()} FROM ${quoteIdentifier(table)}`)
    .raw()
    .safeIntegers()
    .iterate() as Iterable<SqlValue[]>) {
    const rowBytes = args.reduce((sum: number, value) => sum + valueBytes(value), ROW_OVERHEAD_BYTES);
    if (batch.length > 0 && bytes + rowBytes > maxBytes) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push({ sql, args });
    bytes += rowBytes;
  }
  if (batch.length > 0) yield batch;
}

/** Copies an SQLite file into an empty database through the log, with bounded memory. */
export const importFile = async (path: string, target: ImportTarget, onProgress?: (progress: ImportProgress) => void): Promise<void> => {
  const source = connect(path, { readonly: true });
  try {
    source.exec('BEGIN');
    const definitions = source.prepare(DEFINITIONS).raw().all() as Definition[];
    const totalRows = checkSource(source, definitions, target.maxBytes);
    const ofTypes = (...types: readonly string[]) => definitions.filter(([type]) => types.includes(type));
    // Create indexes before the rows, because building one later would block every node.
    await target.writeIfEmpty([
      { sql: `CREATE TABLE ${IMPORT_MARKER_TABLE} (id)` },
      ...ofTypes('table', 'index').map(([, , sql]) => ({ sql })),
    ]);
    let rows = 0;
    for (const [, table] of ofTypes('table'))
      for (const batch of batchesOf(source, table, Math.min(MAX_BATCH_BYTES, target.maxBytes / 2))) {
        await target.write(batch);
        rows += batch.length;
        onProgress?.({ table, rows, totalRows });
      }
    await target.write([
      ...sequencesOf(source, definitions),
      ...['user_version', 'application_id'].map((name) => ({ sql: `PRAGMA ${name} = ${source.pragma(name, { simple: true })}` })),
      ...ofTypes('view', 'trigger').map(([, , sql]) => ({ sql })),
      { sql: `DROP TABLE ${IMPORT_MARKER_TABLE}` },
    ]);
  } finally {
    source.close();
  }
};

/** Returns the statements that copy `sqlite_sequence`, so that `AUTOINCREMENT` does not reuse the ids of deleted rows. */
const sequencesOf = (source: Connection, definitions: readonly Definition[]): readonly SqlStatement[] => {
  if (!definitions.some(([type, , sql]) => type === 'table' && /\bautoincrement\b/i.test(stripCommentsAndQuoted(sql)))) return [];
  const rows = source.prepare('SELECT name, seq FROM sqlite_sequence').raw().safeIntegers().all() as SqlValue[][];
  return [{ sql: 'DELETE FROM sqlite_sequence' }, ...rows.map((args) => ({ sql: 'INSERT INTO sqlite_sequence VALUES (?, ?)', args }))];
};
