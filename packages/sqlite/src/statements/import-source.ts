import { isUtf8 } from 'node:buffer';
import { setImmediate } from 'node:timers/promises';
import { Database } from '../database.js';
import { localEnvironment } from '../deterministic-functions.js';
import type { Connection } from '../driver-types.js';
import { sqliteError } from '../result-codes.js';
import { quoteIdentifier, stripComments, stripCommentsAndQuoted } from '../sql-text.js';
import { classifyStatement } from './classify-statement.js';
import { IMPORT_MARKER_TABLE, type ImportStep } from './import-target.js';
import { type StagingTable, stagingTableFor } from './staging-table.js';
import { compileUsesOf } from './statement-checks.js';
import { encodeArguments, type SqlValue } from './values.js';

/** Max size in bytes of one import transaction. It is small because every node replays the transaction on its event loop. */
const MAX_BATCH_BYTES = 512 * 1024;
/** Max number of rows in one import transaction. */
const MAX_BATCH_ROWS = 1000;
/** Bytes that the check of a file reads before it lets the node do other work. */
const CHECK_STEP_BYTES = 4 * 1024 * 1024;
/** Upper bounds in bytes of the overhead per transaction, per row and per value. */
const BATCH_OVERHEAD_BYTES = 512;
const ROW_OVERHEAD_BYTES = 24;
const VALUE_OVERHEAD_BYTES = 9;

/** A table, index, view or trigger of the file being imported, with the SQL that creates it. */
export interface Definition {
  readonly type: 'table' | 'virtual' | 'index' | 'view' | 'trigger';
  readonly name: string;
  readonly sql: string;
}

const DEFINITIONS = `
  SELECT iif(sql LIKE 'CREATE VIRTUAL %', 'virtual', type) AS type, name, sql FROM sqlite_schema
  WHERE sql IS NOT NULL AND name NOT GLOB 'sqlite_*' AND name NOT IN ('_synod', '_synod_results', '_synod_metadata')
    AND name NOT IN (SELECT name FROM pragma_table_list WHERE type = 'shadow')
  ORDER BY rowid`;

/** SQLite's built-in names for the rowid. A user column with one of these names takes that name over. */
const ROWID_NAMES = ['_rowid_', 'rowid', 'oid'];

const valueBytes = (value: unknown): number =>
  VALUE_OVERHEAD_BYTES + (typeof value === 'string' ? Buffer.byteLength(value) : value instanceof Uint8Array ? value.length : 0);

const refuse = (reason: string): never => {
  throw sqliteError('MISUSE', `the file cannot be imported: ${reason}`);
};

/** True for an FTS5 table whose text can be read back, so that its index can be built again. */
const isReadableFts5 = (sql: string): boolean =>
  /\busing\s+["'`[]?fts5\b/i.test(sql) && !/\bcontent\s*=\s*(''|""|(?=[,)]))/i.test(stripComments(sql));

/** True for an FTS5 table that indexes the text of another table. */
const hasExternalContent = ({ type, sql }: Definition): boolean => type === 'virtual' && /\bcontent\s*=/i.test(stripCommentsAndQuoted(sql));

/** Matches the errors of a view or trigger that could run in the program that wrote the file. */
const NEEDS_OTHER_SQLITE = /should this be a string literal|no such (function|collation)/;

/**
 * Creates the definitions in an empty database, and refuses the first that the import could not create or the application could not use.
 */
const tryDefinitions = (source: Pick<ImportSource, 'definitionsOf'>): void => {
  const db = new Database(':memory:');
  const refuseObject = ({ type, name }: Definition, { message }: Error): never =>
    refuse(`the ${type === 'virtual' ? 'table' : type} ${name} cannot be used here: ${message}. Change it in a copy of the file`);
  const create = (definition: Definition): void => {
    const { sql } = definition;
    try {
      classifyStatement(sql);
      db.executor.write(db.executor.check({ sql, values: encodeArguments(), bigints: false }, 'write'), localEnvironment());
    } catch (error) {
      refuseObject(definition, error as Error);
    }
  };
  const checkUses = (definition: Definition): void => {
    const objects = db.runner.schema.filter(({ type, name }) => type === definition.type && name === definition.name);
    for (const use of objects.flatMap(compileUsesOf))
      if (Error.isError(use) && NEEDS_OTHER_SQLITE.test(use.message)) refuseObject(definition, use);
  };
  try {
    for (const definition of source.definitionsOf('table', 'virtual')) create(definition);
    for (const definition of source.definitionsOf('index', 'view')) create(definition);
    for (const view of source.definitionsOf('view')) checkUses(view);
    // Check each trigger before the next one is added to its table, so that an error names the right one.
    for (const trigger of source.definitionsOf('trigger')) {
      create(trigger);
      checkUses(trigger);
    }
  } finally {
    db.close();
  }
};

/** Reads the file of an import. The connection must be in a read transaction, so that all reads see one state. */
export class ImportSource {
  readonly #definitions: readonly Definition[];
  /** The staging table of each table that needs one. Set by `validate`. */
  readonly stagingTables = new Map<string, StagingTable>();

  /** `maxBytes` is the max size of a transaction in the target database. */
  constructor(
    private readonly file: Connection,
    private readonly maxBytes: number,
  ) {
    this.#definitions = file.prepare(DEFINITIONS).all() as Definition[];
  }

  definitionsOf(...types: readonly Definition['type'][]): readonly Definition[] {
    return this.#definitions.filter(({ type }) => types.includes(type));
  }

  /** Refuses a file whose import would fail partway through or change its data. Returns the number of rows. */
  async validate(): Promise<number> {
    for (const definition of this.#definitions) {
      const { type, name, sql } = definition;
      if (name === IMPORT_MARKER_TABLE) refuse('it is a copy of an unfinished import. Import the original file');
      if (type === 'virtual' && !isReadableFts5(sql))
        refuse(`${name} is a virtual table, and not FTS5 with content. Drop it in a copy of the file, and build it again afterwards`);
      // SQLite would take an application table named `NAME_content` for an internal (shadow) table of FTS5, and the import would omit it.
      if (hasExternalContent(definition) && this.#hasTable(`${name}_content`))
        refuse(`${name}_content has a name that SQLite reserves for the full-text table ${name}. Rename it in a copy of the file`);
    }
    tryDefinitions(this);
    const violated = this.file.prepare('SELECT "table" FROM pragma_foreign_key_check').pluck().get();
    if (violated !== undefined) refuse(`rows of ${violated} violate a foreign key. PRAGMA foreign_key_check lists them`);
    this.file.function('_synod_is_utf8', {}, (bytes: Uint8Array) => Number(isUtf8(bytes)));
    let rows = 0;
    for (const [nth, table] of this.definitionsOf('table', 'virtual').entries()) {
      const staging = table.type === 'table' ? stagingTableFor(this.file, table.name, `synod_import_staging_${nth}`) : undefined;
      const count = await this.#validateRows(table, staging);
      if (staging !== undefined && count > MAX_BATCH_ROWS) this.stagingTables.set(table.name, staging);
      rows += count;
    }
    return rows;
  }

  /** Yields the rows of a table, one transaction's worth at a time, with the SQL that inserts them into `staging` or the table. */
  *batchesOf(table: string, staging?: StagingTable): Generator<Required<ImportStep>> {
    const maxBytes = Math.min(MAX_BATCH_BYTES, this.maxBytes / 2);
    const columns = this.#columnsOf(table, staging);
    const sql = `INSERT INTO ${quoteIdentifier(staging?.name ?? table)} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`;
    const select = this.file.prepare(`SELECT ${columns.join()} FROM ${this.#fromClause(table)}`);
    let [rows, bytes]: [SqlValue[][], number] = [[], 0];
    for (const row of select.raw().safeIntegers().iterate() as Iterable<SqlValue[]>) {
      const rowBytes = row.reduce((sum: number, value) => sum + valueBytes(value), ROW_OVERHEAD_BYTES);
      if (rows.length === MAX_BATCH_ROWS || (rows.length > 0 && bytes + rowBytes > maxBytes)) {
        yield { sql, rows };
        [rows, bytes] = [[], 0];
      }
      rows.push(row);
      bytes += rowBytes;
    }
    if (rows.length > 0) yield { sql, rows };
  }

  /**
   * Returns the steps that copy what is not in ordinary rows: `AUTOINCREMENT` counters, FTS5 options, `user_version` and `application_id`.
   */
  settings(): readonly ImportStep[] {
    const copy = (sql: string, select: string): ImportStep => ({
      sql,
      rows: this.file.prepare(select).raw().safeIntegers().all() as SqlValue[][],
    });
    const hasSequences = this.definitionsOf('table').some(({ sql }) => /\bautoincrement\b/i.test(stripCommentsAndQuoted(sql)));
    return [
      // Copy the `AUTOINCREMENT` counters, without which the imported tables would reuse the ids of deleted rows.
      ...(hasSequences
        ? [{ sql: 'DELETE FROM sqlite_sequence' }, copy('INSERT INTO sqlite_sequence VALUES (?, ?)', 'SELECT * FROM sqlite_sequence')]
        : []),
      ...this.definitionsOf('virtual').map(({ name }) =>
        copy(
          `INSERT INTO ${quoteIdentifier(name)} (${quoteIdentifier(name)}, rank) VALUES (?, ?)`,
          `SELECT k, v FROM ${quoteIdentifier(`${name}_config`)} WHERE k <> 'version'`,
        ),
      ),
      ...['user_version', 'application_id'].map((name) => ({ sql: `PRAGMA ${name} = ${this.file.pragma(name, { simple: true })}` })),
    ];
  }

  /** Checks that a table's rows can be imported unchanged, and returns their number. */
  async #validateRows({ name, sql }: Definition, staging?: StagingTable): Promise<number> {
    const columns = this.#columnsOf(name, staging);
    const isUtf8File = this.file.pragma('encoding', { simple: true }) === 'UTF-8';
    // Estimate each value's size in UTF-8. Text from a UTF-16 file can grow by a factor of 1.5 when converted.
    const sizes = columns.map((c) => `coalesce(octet_length(${c}), 0) * iif(typeof(${c}) = 'text', ${isUtf8File ? 1 : 1.5}, 1)`);
    // Detect text that is invalid UTF-8, which drivers would silently alter. Only non-ASCII text needs the `_synod_is_utf8` call. The
    // length comparison covers text after a NUL, at which GLOB and length() stop.
    const invalid = columns.map(
      (c) =>
        `CASE WHEN typeof(${c}) = 'text' AND (length(${c}) < octet_length(${c}) OR ${c} GLOB '*[^\x01-\x7f]*') THEN NOT _synod_is_utf8(CAST(${c} AS BLOB)) ELSE 0 END`,
    );
    const select = this.file.prepare(`SELECT ${sumOf(sizes)}, ${isUtf8File ? sumOf(invalid) : 0} FROM ${this.#fromClause(name)}`);
    let [count, largest, stepBytes] = [0, 0, 0];
    for (const [size, invalidValues] of select.raw().iterate() as Iterable<[number, number]>) {
      if (invalidValues > 0) refuse(`${name} has text that is not valid UTF-8. Convert it, or store it as a blob`);
      count++;
      largest = Math.max(largest, size);
      stepBytes += size + 4 * ROW_OVERHEAD_BYTES;
      if (stepBytes < CHECK_STEP_BYTES) continue;
      stepBytes = 0;
      await setImmediate();
    }
    const bytes = Math.ceil(largest) + columns.length * VALUE_OVERHEAD_BYTES + 2 * Buffer.byteLength(sql) + BATCH_OVERHEAD_BYTES;
    if (bytes > this.maxBytes)
      refuse(`a row of ${name} has up to ${bytes} bytes, and a transaction may have ${this.maxBytes}. Raise settings.commandBytes`);
    return count;
  }

  #hasTable(name: string): boolean {
    return this.file.prepare('SELECT 1 FROM pragma_table_list(?)').get(name) !== undefined;
  }

  /** Returns the `FROM` clause for the rows to copy. A full-text table with external content also returns rows that it has not indexed. */
  #fromClause(table: string): string {
    const indexed = `${table}_docsize`;
    const isExternal = this.#definitions.some((definition) => definition.name === table && hasExternalContent(definition));
    const filter = isExternal && this.#hasTable(indexed) ? ` WHERE +rowid IN (SELECT id FROM ${quoteIdentifier(indexed)})` : '';
    return quoteIdentifier(table) + filter;
  }

  /** Returns the columns to copy, preceded by the rowid if no column is an alias for it. */
  #columnsOf(table: string, staging?: StagingTable): readonly string[] {
    const { file } = this;
    const columns = file.prepare('SELECT name FROM pragma_table_info(?)').pluck().all(table) as string[];
    const isWithoutRowid = file.prepare('SELECT wr FROM pragma_table_list(?)').pluck().get(table) === 1;
    const hasKey = file.prepare('SELECT 1 FROM pragma_table_info(?) WHERE pk').get(table) !== undefined;
    const hasKeyIndex = file.prepare("SELECT 1 FROM pragma_index_list(?) WHERE origin = 'pk'").get(table) !== undefined;
    const rowid = ROWID_NAMES.filter((name) => !columns.some((column) => column.toLowerCase() === name)).slice(0, 1);
    return [...(isWithoutRowid || (hasKey && !hasKeyIndex) ? [] : rowid), ...(staging?.columns ?? columns.map(quoteIdentifier))];
  }
}

/** Returns SQL that adds the terms as a balanced tree, because one term per column could exceed SQLite's expression depth limit. */
const sumOf = (terms: readonly string[]): string =>
  terms.length === 1 ? `${terms[0]}` : `(${sumOf(terms.slice(0, terms.length >> 1))} + ${sumOf(terms.slice(terms.length >> 1))})`;
