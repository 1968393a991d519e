import { createRequire } from 'node:module';
import { ConfigurationError } from '@synod/core';
import { nodeSqlite } from './node-sqlite.js';

/** A prepared statement, as of `better-sqlite3`, whichever driver there is. */
export interface Statement<Parameters extends unknown[] = unknown[], Row = unknown> {
  readonly readonly: boolean;
  /** Whether it returns rows. */
  readonly reader: boolean;
  run(...parameters: Parameters): { readonly changes: number; readonly lastInsertRowid: number | bigint };
  get(...parameters: Parameters): Row | undefined;
  all(...parameters: Parameters): Row[];
  iterate(...parameters: Parameters): IterableIterator<Row>;
  /** Rows are the value of their first column from now on. */
  pluck(isOn?: boolean): Statement<Parameters, Row>;
  /** Rows are arrays from now on. */
  raw(isOn?: boolean): Statement<Parameters, Row>;
  /** Integers are bigints from now on: as numbers, those above 2^53 are rounded. */
  safeIntegers(isOn?: boolean): Statement<Parameters, Row>;
}

export interface DriverStatement extends Statement {
  /** Only if it returns rows. */
  columns(): readonly { readonly name: string }[];
}

/** What this package uses of `better-sqlite3`. */
export interface Connection {
  readonly inTransaction: boolean;
  prepare(sql: string): DriverStatement;
  /** The same for a statement of the user. Throws if it does what calls may not: only where the driver can tell. */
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

export type Driver = new (at: string | Uint8Array, options?: { readonly readonly?: boolean }) => Connection;

interface Loaded {
  readonly driver: Driver;
  readonly module: string;
}

let loaded: Loaded | undefined;

/** Opens a database in a file, `:memory:`, or with these contents in memory. Throws `ConfigurationError` (`MISSING_PACKAGE`). */
export const connect = (at: string | Uint8Array, options?: { readonly readonly: boolean }): Connection => {
  loaded ??= load();
  return new loaded.driver(at, options);
};

/** What `require` takes to load the same driver in a thread. */
export const driverModule = (): string => (loaded ??= load()).module;

let version: string | undefined;

/** Of SQLite, such as `3.53.1`. */
export const versionOfSqlite = (): string => {
  if (version === undefined) {
    const db = connect(':memory:');
    version = db.prepare('SELECT sqlite_version()').pluck().get() as string;
    db.close();
  }
  return version;
};

/** `better-sqlite3`, if it is installed: it is faster, and its SQLite is the same with every Node. Otherwise that of Node. */
const load = (): Loaded => {
  try {
    const require = createRequire(import.meta.url);
    const better = require('better-sqlite3') as Driver;
    // Its binary is loaded only now, and missing where packages are installed without their scripts.
    new better(':memory:').close();
    return { driver: better, module: require.resolve('better-sqlite3') };
  } catch (cause) {
    const nodes = nodeSqlite();
    if (nodes !== undefined) return { driver: nodes, module: 'node:sqlite' };
    const { node } = process.versions;
    const why = (cause as Error).message.split('\n')[0];
    throw new ConfigurationError(
      'MISSING_PACKAGE',
      `sqlite({ … }) needs the package better-sqlite3, or a Node whose SQLite has serialize(): Node 24.16 or later, but not 25 or 26.0. This is Node ${node}, and the package cannot be loaded: ${why}. Install it: npm install better-sqlite3${node.startsWith('20.') ? '@12' : ''}. It has a script to run, which pnpm leaves out until you say "pnpm approve-builds"`,
      { cause },
    );
  }
};
