import { createRequire } from 'node:module';
import { ConfigurationError } from '@synod/core';
import { nodeSqlite } from './node-sqlite.js';

/** A prepared statement. It has the interface of `better-sqlite3`, whichever driver is in use. */
export interface Statement<Parameters extends unknown[] = unknown[], Row = unknown> {
  readonly readonly: boolean;
  /** True if the statement returns rows. */
  readonly reader: boolean;
  run(...parameters: Parameters): { readonly changes: number; readonly lastInsertRowid: number | bigint };
  get(...parameters: Parameters): Row | undefined;
  all(...parameters: Parameters): Row[];
  iterate(...parameters: Parameters): IterableIterator<Row>;
  /** Makes later calls return only the first column's value for each row. */
  pluck(isOn?: boolean): Statement<Parameters, Row>;
  /** Makes later calls return rows as arrays. */
  raw(isOn?: boolean): Statement<Parameters, Row>;
  /** Makes later calls return integers as bigints. As numbers, integers above 2^53 are rounded. */
  safeIntegers(isOn?: boolean): Statement<Parameters, Row>;
}

export interface DriverStatement extends Statement {
  /** Returns the result columns. Valid only for a statement that returns rows. */
  columns(): readonly { readonly name: string }[];
}

/** A SQLite connection: the subset of the `better-sqlite3` API that this package uses. */
export interface Connection {
  readonly inTransaction: boolean;
  prepare(sql: string): DriverStatement;
  /**
   * Prepares a user's statement, and throws if it does anything that calls are not allowed to do. Present only if the driver can detect
   * that.
   */
  prepareForCall?(sql: string): Statement;
  exec(sql: string): unknown;
  pragma(text: string, options?: { readonly simple?: boolean }): unknown;
  function(
    name: string,
    options: { readonly varargs?: boolean; readonly deterministic?: boolean },
    run: (...given: never[]) => unknown,
  ): unknown;
  serialize(): Uint8Array;
  close(): unknown;
}

/** A SQLite driver: a constructor that opens a connection to a path or to a serialized database. */
export type Driver = new (at: string | Uint8Array, options?: { readonly readonly?: boolean }) => Connection;

interface LoadedDriver {
  readonly driver: Driver;
  readonly module: string;
}

let loadedDriver: LoadedDriver | undefined;

/**
 * Opens a database from a file path, `:memory:`, or serialized contents (loaded into memory). Throws `ConfigurationError`
 * (`MISSING_PACKAGE`).
 */
export const connect = (at: string | Uint8Array, options?: { readonly readonly: boolean }): Connection => {
  loadedDriver ??= load();
  return new loadedDriver.driver(at, options);
};

/** Returns the module specifier with which a worker thread can `require` the same driver. */
export const driverModule = (): string => (loadedDriver ??= load()).module;

let version: string | undefined;

/** Returns the SQLite version, such as `3.53.1`. */
export const sqliteVersion = (): string => {
  if (version === undefined) {
    const db = connect(':memory:');
    version = db.prepare('SELECT sqlite_version()').pluck().get() as string;
    db.close();
  }
  return version;
};

/**
 * Loads `better-sqlite3` if it is installed, because it is faster and its SQLite version does not depend on the Node version. Falls back to
 * `node:sqlite`.
 */
const load = (): LoadedDriver => {
  try {
    const require = createRequire(import.meta.url);
    const better = require('better-sqlite3') as Driver;
    // The native binary is loaded on first use. It is missing if packages were installed without running their install scripts.
    new better(':memory:').close();
    return { driver: better, module: require.resolve('better-sqlite3') };
  } catch (cause) {
    const nodes = nodeSqlite();
    if (nodes !== undefined) return { driver: nodes, module: 'node:sqlite' };
    const { node } = process.versions;
    const why = (cause as Error).message.split('\n')[0];
    throw new ConfigurationError(
      'MISSING_PACKAGE',
      `sqlite({ … }) needs the package better-sqlite3, or a Node whose SQLite has serialize(): Node 24.16 or later, but not 25 or 26.0. This is Node ${node}, and the package cannot be loaded: ${why}. Install it: npm install better-sqlite3${node.startsWith('20.') ? '@12' : ''}. pnpm skips its install script until you run "pnpm approve-builds"`,
      { cause },
    );
  }
};
