/** The named writes of `sqlite({ write, read })`, which `sqliteDatabase()` replaces. */
export type { Statement } from './driver-types.js';
export type { Db, Read, Write } from './legacy/call-types.js';
export { type NextSqliteOptions, Sqlite, type SqliteCalls, type SqliteOptions, sqlite } from './legacy/sqlite.js';
