/** @deprecated Use `sqliteDatabase`. */
export type { Statement } from './driver-types.js';
/** @deprecated Use `sqliteDatabase`. */
export type { Db, Read, Write } from './legacy/call-types.js';
/** @deprecated Use `sqliteDatabase`. */
export { type NextSqliteOptions, Sqlite, type SqliteCalls, type SqliteOptions, sqlite } from './legacy/sqlite.js';
