import type { Connection } from './driver-types.js';
import { selectTables } from './schema-catalog.js';
import { quoteIdentifier } from './sql-text.js';

/**
 * Exclusive upper bound for rowids. It leaves a wide margin below SQLite's maximum, because `AUTOINCREMENT` also advances for ignored rows.
 */
const ROWID_LIMIT = 2n ** 63n - 2n ** 32n;

/**
 * Selects the tables whose primary key is the rowid, and that have no trigger for the rowid limit yet. Any other primary key can be
 * recognized by its index.
 */
const UNGUARDED_TABLES_SQL = `
  SELECT t.name, c.name FROM TABLES t, pragma_table_info(t.name) c
  WHERE t.schema = 'main' AND t.type = 'table' AND t.name NOT GLOB '_synod*' AND t.name NOT IN (SELECT tbl_name FROM temp.sqlite_schema WHERE type = 'trigger')
    AND c.pk = 1 AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk')`;

/**
 * Counter that makes the names of rowid limit triggers unique. A name based on the table could collide, because a trigger keeps its name
 * when its table is renamed.
 */
let guards = 0;

/** Returns a trigger statement that aborts if the column `key` reaches the rowid limit. */
export const rowidLimitCheck = (key: string): string =>
  `SELECT RAISE(ABORT, 'an INTEGER PRIMARY KEY must be less than ${ROWID_LIMIT}, so that all nodes agree on the next one') WHERE new.${key} >= ${ROWID_LIMIT};`;

/**
 * Creates triggers that reject rowids near the maximum, which a caller could insert like any other key. Past the maximum, SQLite picks
 * rowids at random, so nodes would diverge. With `AUTOINCREMENT` it reports a full disk instead, which would stop every node. Skips tables
 * that already have a temporary trigger. `only` limits the search to these tables.
 */
export const guardRowids = (db: Connection, only?: readonly string[]): void => {
  for (const [table, key] of selectTables(db, UNGUARDED_TABLES_SQL, only) as [string, string][]) {
    for (const event of ['BEFORE INSERT', 'AFTER INSERT', `AFTER UPDATE OF ${quoteIdentifier(key)}, rowid, oid, _rowid_`])
      db.exec(`
        CREATE TEMP TRIGGER _synod_${guards++} ${event} ON main.${quoteIdentifier(table)} WHEN new.${quoteIdentifier(key)} >= ${ROWID_LIMIT}
        BEGIN ${rowidLimitCheck(quoteIdentifier(key))} END`);
  }
};
