import type { Connection } from './driver-types.js';

/** A row of `sqlite_schema`. */
export interface SchemaObject {
  readonly type: 'table' | 'index' | 'view' | 'trigger';
  readonly name: string;
  /** The table or view that the object belongs to. */
  readonly table: string;
  /** Empty for the index of a constraint. */
  readonly sql: string;
  readonly db: Connection;
}

/** The objects of a database, ordered by type and name. */
export type Schema = readonly SchemaObject[];

const SCHEMA_SQL = "SELECT type, name, tbl_name, coalesce(sql, '') FROM main.sqlite_schema ORDER BY type, name";

/**
 * Reads the schema. Objects that are unchanged since `previous` keep their identity, so that what is derived from them is computed once. A
 * schema change would otherwise take time in proportion to the whole schema.
 */
export const readSchema = (db: Connection, previous: Schema = []): Schema => {
  // A trigger may have the name of a table.
  const known = new Map(previous.map((object) => [`${object.type} ${object.name}`, object]));
  return (db.prepare(SCHEMA_SQL).raw().all() as [SchemaObject['type'], string, string, string][]).map(([type, name, table, sql]) => {
    const object = known.get(`${type} ${name}`);
    return object?.sql === sql && object.table === table ? object : { type, name, table, sql, db };
  });
};

/** Returns the objects of `schema` that are new or have changed since `previous`. */
export const changedObjects = (schema: Schema, previous: Schema): Schema => {
  const known = new Set(previous);
  return schema.filter((object) => !known.has(object));
};

/** Caches a function of an object's definition. */
export const memoized = <T>(compute: (object: SchemaObject) => T): ((object: SchemaObject) => T) => {
  const results = new WeakMap<SchemaObject, T>();
  return (object) => {
    return results.getOrInsertComputed(object, () => compute(object));
  };
};

/** Runs a query in which `TABLES` stands for `pragma_table_list`, on all tables or `only` on some. */
export const selectTables = (db: Connection, sql: string, only?: readonly string[]): unknown[] => {
  const select = (tables: string) => db.prepare(sql.replace('TABLES', tables)).raw();
  return only === undefined ? select('pragma_table_list').all() : only.flatMap((name) => select('pragma_table_list(?)').all(name));
};

/**
 * Forces SQLite to reload the schema. Otherwise it keeps planning with `ANALYZE` statistics that were rolled back, and may return rows in a
 * different order than other nodes.
 */
export const reloadSchema = (db: Connection): void => void db.pragma('writable_schema = RESET');
