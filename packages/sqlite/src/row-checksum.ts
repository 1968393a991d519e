import { digestText, extendDigest } from '@synod/core/internal';
import { digestOf, typedDigestOf } from './digest.js';
import type { Connection } from './driver-types.js';
import { selectTables } from './schema-catalog.js';
import { quoteIdentifier, withoutQuotes } from './sql-text.js';

/** Max number of arguments in one SQL function call. Every supported SQLite version accepts this many. */
const MAX_ARGUMENTS = 100;

const UNWATCHED_TABLES = `
  SELECT name, wr FROM TABLES
  WHERE schema = 'main' AND type = 'table' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*'
    AND name NOT IN (SELECT tbl_name FROM temp.sqlite_schema WHERE name GLOB '_synod_row_*')`;

const untypedDigestOf = (value: unknown): number => digestOf(typeof value === 'bigint' ? Number(value) : value);

/** Returns trigger statements that pass `values` to the SQL function `name`, after a digest of `label`. */
const callsOf = (name: string, label: string, values: readonly string[], where = ''): string => {
  let sql = '';
  for (let i = 0; i < values.length; i += MAX_ARGUMENTS)
    sql += `SELECT ${name}(${digestText(`${label} ${i}`)}, ${values.slice(i, i + MAX_ARGUMENTS).join()}) ${where};`;
  return sql;
};

let triggers = 0;

/**
 * How the rows of a statement are hashed. `untyped` is the rule of logged statements, and of named writes in log format 8. `typed` uses
 * `typedDigestOf`, and includes the previous key of an updated row.
 */
type RowHashing = 'untyped' | 'typed';

/**
 * A checksum of the rows that statements write, independent of the SQL text. Temporary triggers compute it, so it misses virtual tables and
 * rows written by schema changes.
 */
export class RowChecksum {
  /** Sum of the row digests, which makes the checksum independent of row order. */
  #value = 0;
  #count = 0;
  #hashing: RowHashing = 'untyped';

  constructor(private readonly db: Connection) {
    const options = { varargs: true, safeIntegers: true };
    db.function('_synod_row', options, (...values: unknown[]) => this.#addRow(values));
    db.function('_synod_row_detail', options, (...values: unknown[]) => (this.#hashing === 'untyped' ? null : this.#addRow(values)));
  }

  /** The checksum of the rows written since `startStatement`, or 0 if there are none. */
  get value(): number {
    return this.#value;
  }

  /** The number of digests in `value`: at least one per written row. */
  get count(): number {
    return this.#count;
  }

  startStatement(hashing: RowHashing): void {
    this.#value = this.#count = 0;
    this.#hashing = hashing;
  }

  add(digest: number): void {
    this.#value = (this.#value + digest) | 0;
    this.#count++;
  }

  #addRow(values: readonly unknown[]): null {
    const hash = this.#hashing === 'untyped' ? untypedDigestOf : typedDigestOf;
    let digest = 1;
    for (const value of values) digest = extendDigest(digest, hash(value));
    this.add(digest);
    return null;
  }

  /**
   * Creates checksum triggers for the tables that have none. Call it after `guardRowids`, which skips tables that have a temporary trigger.
   * `only` limits the search to these tables.
   */
  watchTables(only?: readonly string[]): void {
    const { db } = this;
    for (const [table, isWithoutRowid] of selectTables(db, UNWATCHED_TABLES, only) as [string, number][]) {
      const columns = db.prepare('SELECT name, pk FROM pragma_table_info(?)').raw().all(table) as [name: string, pk: number][];
      const key = isWithoutRowid ? columns.filter(([, pk]) => pk > 0).map(([name]) => quoteIdentifier(name)) : ['_rowid_'];
      const stored = [...key, ...columns.map(([name]) => quoteIdentifier(name))].map((name) => `new.${name}`);
      const oldKey = key.map((name) => `old.${name}`);
      const ifKeyChanged = `WHERE ${key.map((name) => `old.${name} IS NOT new.${name}`).join(' OR ')}`;
      let details = callsOf('_synod_row_detail', table, oldKey, ifKeyChanged);
      // A wide row takes several calls, of which only the first has the key. Repeat the other columns with it, to tie them to their row.
      for (let i = MAX_ARGUMENTS; i < stored.length; i += MAX_ARGUMENTS / 2)
        details += callsOf('_synod_row_detail', `${table} ${i}`, [
          ...stored.slice(0, key.length),
          ...stored.slice(i, i + MAX_ARGUMENTS / 2),
        ]);
      const bodies = {
        INSERT: callsOf('_synod_row', `INSERT ${table}`, stored),
        UPDATE: callsOf('_synod_row', `UPDATE ${table}`, stored) + details,
        DELETE: callsOf('_synod_row', `DELETE ${table}`, oldKey),
      };
      for (const [event, body] of Object.entries(bodies)) {
        db.exec(`CREATE TEMP TRIGGER _synod_row_${triggers++} AFTER ${event} ON main.${quoteIdentifier(table)} BEGIN ${body} END`);
      }
    }
  }

  /** Drops the checksum triggers of tables that this SQL may alter, because the triggers refer to the old columns. */
  unwatchTables(sql: string): void {
    if (!/\balter\b/i.test(sql)) return;
    const text = withoutQuotes(sql);
    const all = this.db.prepare("SELECT name, tbl_name FROM temp.sqlite_schema WHERE name GLOB '_synod_row_*'").raw().all();
    for (const [name, table] of all as [string, string][])
      if (text.includes(withoutQuotes(table))) this.db.exec(`DROP TRIGGER temp.${name}`);
  }
}
