import type { Connection } from './driver.js';
import { quoted } from './parameters.js';

/** Far below the largest, since `AUTOINCREMENT` also counts rows that are ignored. */
const LIMIT = 2n ** 63n - 2n ** 32n;

/** Tables whose key is their rowid. Any other key has an index. */
const UNGUARDED = `
  SELECT t.name, c.name FROM pragma_table_list t, pragma_table_info(t.name) c
  WHERE t.schema = 'main' AND t.type = 'table' AND t.name NOT GLOB '_synod*' AND t.name NOT IN (SELECT tbl_name FROM temp.sqlite_schema WHERE type = 'trigger')
    AND c.pk = 1 AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name) WHERE origin = 'pk')`;

/** Triggers keep their names when tables get others, so they are counted. */
let guards = 0;

/** A statement for a trigger. */
export const refusingLargest = (key: string): string =>
  `SELECT RAISE(ABORT, 'an INTEGER PRIMARY KEY must be less than ${LIMIT}, so that all nodes agree on the next one') WHERE new.${key} >= ${LIMIT};`;

/**
 * Refuses rowids near the largest, which a caller may give as any other key. After that one SQLite would draw rowids by chance, at each node others; with `AUTOINCREMENT` it
 * would say that the disk is full, and stop every node. Tables that have a temporary trigger are left as they are.
 */
export const guardRowids = (db: Connection): void => {
  for (const [table, key] of db.prepare(UNGUARDED).raw().all() as [string, string][]) {
    for (const event of ['BEFORE INSERT', 'AFTER INSERT', `AFTER UPDATE OF ${quoted(key)}, rowid, oid, _rowid_`])
      db.exec(`
        CREATE TEMP TRIGGER _synod_${guards++} ${event} ON main.${quoted(table)} WHEN new.${quoted(key)} >= ${LIMIT}
        BEGIN ${refusingLargest(quoted(key))} END`);
  }
};
