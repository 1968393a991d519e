import type { ContentScan } from '@synod/core';
import { digestText, extendDigest } from '@synod/core/internal';
import { digestOf } from './digest.js';
import type { Connection } from './driver-types.js';
import { readSchema } from './schema-catalog.js';
import { schemaDigest } from './schema-digest.js';
import { quoteIdentifier, stripComments } from './sql-text.js';

/** Approximate number of bytes that one step of the scan reads. That takes a few ms. */
const STEP_BYTES = 256 * 1024;
/** Bytes charged per value, on top of its length, toward the amount that one step of the scan may read. */
const VALUE_COST_BYTES = 64;

const TABLES_SQL = `
  SELECT t.name, t.type, t.wr, s.sql FROM pragma_table_list t JOIN sqlite_schema s ON s.name = t.name AND s.type = 'table'
  WHERE t.schema = 'main'`;
const COLUMNS_SQL = 'SELECT name FROM pragma_table_info(?)';
/** Selects the columns of an R*Tree except its coordinates, because different builds of SQLite round those to 32 bits differently. */
const EXACT_RTREE_COLUMNS_SQL = `${COLUMNS_SQL} WHERE type <> 'REAL'`;
/** Selects the indexes that have an entry for every row. */
const FULL_INDEXES_SQL = 'SELECT name FROM pragma_index_list(?) WHERE NOT partial';
/** Selects the names of an index's columns that are stored in the indexed table, leaving out expressions and generated columns. */
const INDEX_COLUMNS_SQL = 'SELECT name FROM pragma_index_xinfo(?) WHERE name IN (SELECT name FROM pragma_table_info(?)) ORDER BY seqno';
const MODULE = /\busing\s+["'`[]?(\w+)/i;

/**
 * True if replicas compare this table. It excludes this package's bookkeeping tables, which are local to a node, and SQLite's statistics,
 * which depend on the driver.
 */
const isCompared = (name: string): boolean => !/^(_synod|sqlite_stat)/.test(name);

/**
 * Returns SQL that reads a column for hashing. Text is read as hex, because drivers decode NUL characters and invalid UTF-8 differently.
 */
const valueSql = (column: string): string => `iif(typeof(${column}) = 'text', hex(${column}), ${column})`;

/**
 * Computes a digest of a database's schema, rows and index entries in small steps. It covers logical contents only, because pages, row order
 * and the segments of a full-text index differ between correct replicas.
 */
export class DatabaseScan implements ContentScan {
  readonly #steps = this.#run();
  /** Sum of the row digests, which makes the digest independent of row order. */
  #sum = 0;
  #isClosed = false;

  /** Takes ownership of `db`, and pins its current contents with a read transaction. */
  constructor(private readonly db: Connection) {
    try {
      db.exec('BEGIN; SELECT next FROM _synod');
    } catch (error) {
      db.close();
      throw error;
    }
  }

  step(): string | undefined {
    if (this.#isClosed) throw new Error('the database was closed during the scan');
    return this.#steps.next().done === true ? this.#sum.toString(16) : undefined;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#steps.return();
    this.db.close();
  }

  *#run(): Generator<void, void> {
    const { db } = this;
    this.#sum = extendDigest(schemaDigest(readSchema(db), isCompared), db.pragma('user_version', { simple: true }) as number);
    for (const [name, type, isWithoutRowid, sql] of db.prepare(TABLES_SQL).raw().all() as [string, string, number, string][]) {
      if (!isCompared(name)) continue;
      const module = type === 'virtual' ? MODULE.exec(stripComments(sql))?.[1]?.toLowerCase() : undefined;
      // Skip virtual tables' internal (shadow) tables. Only `*_content`, with a full-text table's documents, has a defined layout.
      if (type === 'table' || (type === 'shadow' && name.endsWith('_content')) || module?.startsWith('rtree') === true)
        yield* this.#addTable(name, isWithoutRowid === 0, module === 'rtree' ? EXACT_RTREE_COLUMNS_SQL : COLUMNS_SQL);
      else if (module === 'fts5') yield* this.#addFullTextIndex(name);
      yield;
    }
  }

  *#addTable(table: string, hasRowid: boolean, columnsSql: string): Generator<void, void> {
    const names = (sql: string, ...values: string[]): string[] =>
      this.db
        .prepare(sql)
        .pluck()
        .all(...values) as string[];
    const select = (columns: readonly string[], access: string): string => {
      const values = [...(hasRowid ? ['_rowid_'] : []), ...columns.map(quoteIdentifier)].map(valueSql);
      return `SELECT ${values.join() || 1} FROM main.${quoteIdentifier(table)} ${access}`;
    };
    yield* this.#addRows(table, select(names(columnsSql, table), 'NOT INDEXED'));
    // Hash the index entries too: a replica with an outdated index would accept a write that violates a constraint on the other replicas.
    for (const index of names(FULL_INDEXES_SQL, table))
      yield* this.#addRows(index, select(names(INDEX_COLUMNS_SQL, index, table), `INDEXED BY ${quoteIdentifier(index)}`));
  }

  *#addFullTextIndex(table: string): Generator<void, void> {
    const terms = `temp.${quoteIdentifier(`_synod_terms_${table}`)}`;
    this.db.exec(`CREATE VIRTUAL TABLE ${terms} USING fts5vocab(main, ${quoteIdentifier(table)}, instance)`);
    yield* this.#addRows(table, `SELECT hex(term), doc, col, "offset" FROM ${terms}`);
  }

  *#addRows(table: string, sql: string): Generator<void, void> {
    const seed = digestText(table);
    let bytes = 0;
    for (const row of this.db.prepare(sql).raw().safeIntegers().iterate() as Iterable<unknown[]>) {
      let digest = seed;
      for (const value of row) {
        // Invert an integer's digest, so that it differs from the digest of a text with the same digits.
        digest = extendDigest(digest, typeof value === 'bigint' ? ~digestOf(value) : digestOf(value));
        bytes += VALUE_COST_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0);
      }
      this.#sum = (this.#sum + extendDigest(digest, row.length)) >>> 0;
      if (bytes < STEP_BYTES) continue;
      bytes = 0;
      yield;
    }
  }
}
