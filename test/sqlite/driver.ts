import { buildDriver as build } from '../bench/src/sqlite/build-driver.js';
import { withRegistryAccess } from '../support/registry-access.js';

/** Compiles better-sqlite3 if necessary, which may download Node's headers. */
export const buildDriver = (): void => withRegistryAccess(build);
