import type { Connection } from './driver-types.js';
import { connect } from './load-driver.js';

/** Pages that replace those of a database in a snapshot, by page number. */
export type PageOverlay = ReadonlyMap<number, Uint8Array>;

const TABLES_SQL = "SELECT name, sql, rootpage FROM main.sqlite_schema WHERE name IN ('_synod', '_synod_metadata')";

/**
 * Returns the pages that the tables of the log position and the write turn would have after `update`, without writing to `db`. Each table
 * is a single page that refers to no other, so SQLite can build it in a scratch database. Returns undefined if one needs more.
 */
export const progressPages = (db: Connection, pageBytes: number, update: (scratch: Connection) => void): PageOverlay | undefined => {
  const tables = db.prepare(TABLES_SQL).raw().all() as [name: string, sql: string, page: number][];
  const scratch = connect(':memory:');
  try {
    scratch.pragma(`page_size = ${pageBytes}`);
    for (const [, sql] of tables) scratch.exec(sql);
    for (const [name] of tables)
      for (const row of db.prepare(`SELECT * FROM main.${name}`).raw().all() as unknown[][])
        scratch.prepare(`INSERT INTO ${name} VALUES (${row.map(() => '?').join()})`).run(...row);
    update(scratch);
    // The first page holds the schema. Freed pages still count, so this also detects a table that was larger before the update.
    const bytes = scratch.serialize();
    if (bytes.length !== (1 + tables.length) * pageBytes) return undefined;
    return new Map(tables.map(([, , page], i) => [page, bytes.subarray((i + 1) * pageBytes, (i + 2) * pageBytes)]));
  } finally {
    scratch.close();
  }
};
