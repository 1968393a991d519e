export type {
  /** @deprecated Use `sqliteDatabase`. */
  Statement,
} from './driver-types.js';
export type {
  /** @deprecated Use `sqliteDatabase`. */
  Db,
  /** @deprecated Use `sqliteDatabase`. */
  Read,
  /** @deprecated Use `sqliteDatabase`. */
  Write,
} from './legacy/call-types.js';
export {
  /** @deprecated Use `sqliteDatabase`. */
  type NextSqliteOptions,
  /** @deprecated Use `sqliteDatabase`. */
  Sqlite,
  /** @deprecated Use `sqliteDatabase`. */
  type SqliteCalls,
  /** @deprecated Use `sqliteDatabase`. */
  type SqliteOptions,
  /** @deprecated Use `sqliteDatabase`. */
  sqlite,
} from './legacy/sqlite.js';
