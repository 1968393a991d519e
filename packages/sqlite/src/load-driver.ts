import { ConfigurationError } from '@synod/core';
import { requireFrom } from '@synod/core/transport';
import type { Connection, Driver } from './driver-types.js';
import { nodeSqlite } from './node-sqlite.js';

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

/** Selects the driver by the `driverModule()` of another process. */
export const useDriverModule = (module: string): void => {
  loadedDriver = module === 'node:sqlite' ? { driver: nodeSqlite() as Driver, module } : load(module);
};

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
const load = (module?: string): LoadedDriver => {
  try {
    const require = requireFrom(import.meta.url);
    const better = (module === undefined ? require('better-sqlite3') : require(module)) as Driver;
    // The first use loads the native binary, which some platforms lack. Reading a row generates code, which a flag of Node.js can forbid.
    const db = new better(':memory:');
    try {
      db.prepare('SELECT 1').get();
    } finally {
      db.close();
    }
    return { driver: better, module: module ?? require.resolve('better-sqlite3') };
  } catch (cause) {
    const builtIn = nodeSqlite();
    if (builtIn !== undefined) return { driver: builtIn, module: 'node:sqlite' };
    const reason = (cause as Error).message.split('\n')[0];
    throw new ConfigurationError(
      'MISSING_PACKAGE',
      `sqliteDatabase() needs the package better-sqlite3, or the module node:sqlite. This runtime lacks that, and the package cannot be loaded: ${reason}. Install it: npm install better-sqlite3`,
      { cause },
    );
  }
};
