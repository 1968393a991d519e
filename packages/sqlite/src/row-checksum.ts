import { digestText, extendDigest } from '@synod/core/consensus';
import { digestOf } from './digest.js';
import type { Connection } from './driver-types.js';
import { quoteIdentifier } from './sql-text.js';

/** Max number of arguments in one SQL function call. Every supported SQLite version accepts this many. */
const MAX_ARGUMENTS = 100;

const UNWATCHED_TABLES = `
  SELECT name, wr FROM pragma_table_list
  WHERE schema = 'main' AND type = 'table' AND name NOT GLOB '_synod*' AND name NOT GLOB 'sqlite_*'
    AND name NOT IN (SELECT tbl_name FROM temp.sqlite_schema WHERE name GLOB '_synod_row_*')`;

const withoutQuotes = (text: string): string => text.replace(/["'`[\]]/g, '').toLowerCase();

let triggers = 0;

/**
 * A checksum of the rows that statements write, independent of the SQL text. Temporary triggers compute it, so it misses virtual tables and
 * rows written by schema changes.
 */
export class RowChecksum {
  /** Sum of the row digests, which makes the checksum independent of row order. */
  #sum = 0;

  constructor(private readonly db: Connection) {
    db.function('_synod_row', { varargs: true }, (...values: unknown[]) => {
      let digest = 1;
      for (const value of values) digest = extendDigest(digest, digestOf(value));
      this.add(digest);
      return null;
    });
  }

  add(digest: number): void {
    this.#sum = (this.#sum + digest) | 0;
  }

  /** Returns the checksum of the rows written since the previous `take`, and resets it. */
  take(): number {
    const sum = this.#sum;
    this.#sum = 0;
    return sum;
  }

  /**
   * Creates checksum triggers for the tables that have none. Call it after `guardRowids`, which skips tables that have a temporary trigger.
   */
  watchTables(): void {
    const { db } = this;
    for (const [table, isWithoutRowid] of db.prepare(UNWATCHED_TABLES).raw().all() as [string, number][]) {
      const columns = db.prepare('SELECT name, pk FROM pragma_table_info(?)').raw().all(table) as [name: string, pk: number][];
      const key = isWithoutRowid ? columns.filter(([, pk]) => pk > 0).map(([name]) => quoteIdentifier(name)) : ['_rowid_'];
      const stored = [...key, ...columns.map(([name]) => quoteIdentifier(name))].map((name) => `new.${name}`);
      const events = { INSERT: stored, UPDATE: stored, DELETE: key.map((name) => `old.${name}`) };
      for (const [event, values] of Object.entries(events)) {
        let body = '';
        for (let i = 0; i < values.length; i += MAX_ARGUMENTS)
          body += `SELECT _synod_row(${digestText(`${event} ${table} ${i}`)}, ${values.slice(i, i + MAX_ARGUMENTS).join()});`;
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
