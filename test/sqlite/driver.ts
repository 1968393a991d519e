import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { cachedDirectory } from '../bench/src/cache.js';

export { buildDriver } from '../bench/src/sqlite/build-driver.js';

/** Returns the path of a Node whose own SQLite is a complete driver: this one, or Node 24 from the registry. */
export const nodeWithSqlite = (): string => {
  if (nodeSqlite() !== undefined) return process.execPath;
  const installed = cachedDirectory('node-24', (cwd) => {
    execFileSync('npm', ['install', '--prefix', cwd, '--no-audit', '--no-fund', 'node@24'], { cwd, stdio: 'pipe' });
  });
  return join(installed, 'node_modules/node/bin/node');
};
