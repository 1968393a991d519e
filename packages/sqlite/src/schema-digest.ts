import { digestText, extendDigest } from '@synod/core/internal';
import { memoized, type Schema } from './schema-catalog.js';

/** SQLite 3.55 gives the hidden column that has an FTS5 table's name the type BLOB. Earlier versions give it none. */
const COLUMNS_SQL = `
  SELECT name || ' ' || iif(hidden = 1 AND name = arg AND type = 'BLOB', '', upper(type)) || ' ' || "notnull" || ' ' || pk
  FROM pragma_table_xinfo(?) ORDER BY cid`;

/** Describes each column of a table, or any other object by its name. */
const linesOf = memoized(({ db, type, name }) => {
  const texts =
    type === 'table'
      ? db
          .prepare(COLUMNS_SQL)
          .pluck()
          .all(name)
          .map((column) => `${name} ${column}`)
      : [`${type} ${name}`];
  return texts.map((text) => ({ text, digest: digestText(text) }));
});

/**
 * Returns a digest of the schema (tables, indexes, views and triggers), independent of how the SQL that created it was written. Replicas
 * compare it, so it must never change.
 */
export const schemaDigest = (schema: Schema, includes: (text: string) => boolean = () => true): number => {
  const tables = schema.filter(({ type, name }) => type === 'table' && name !== '_synod_metadata');
  let result = 0;
  for (const object of [...tables, ...schema.filter(({ type }) => type !== 'table')])
    for (const { text, digest } of linesOf(object)) if (includes(text)) result = extendDigest(result, digest);
  return result;
};
