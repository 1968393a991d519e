import { digestText, extendDigest } from '@synod/core/consensus';
import type { Connection } from './driver-types.js';
import { stripCommentsAndQuoted } from './sql-text.js';

/** Returns a digest of SQL text, ignoring comments, whitespace and semicolons. */
export const sqlTextDigest = (sql: string): number =>
  digestText(
    stripCommentsAndQuoted(sql)
      .replace(/[\s;]+/g, '')
      .toLowerCase(),
  );

const COLUMNS_SQL = `
  SELECT t.name || ' ' || c.name || ' ' || upper(c.type) || ' ' || c."notnull" || ' ' || c.pk
  FROM sqlite_schema t, pragma_table_xinfo(t.name) c WHERE t.type = 'table' AND t.name <> '_synod_metadata' ORDER BY t.name, c.cid`;
const NON_TABLE_OBJECTS_SQL = "SELECT type || ' ' || name FROM sqlite_schema WHERE type <> 'table' ORDER BY type, name";

/** Returns a digest of the schema (tables, indexes, views and triggers), independent of how the SQL that created it was written. */
export const schemaDigest = (db: Connection, includes: (name: string) => boolean = () => true): number =>
  [COLUMNS_SQL, NON_TABLE_OBJECTS_SQL]
    .flatMap((sql) => db.prepare(sql).pluck().all() as string[])
    .filter(includes)
    .reduce((digest, text) => extendDigest(digest, digestText(text)), 0);
