import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { cachedDirectory } from '../cache.js';

const TEN_MINUTES = 600_000;
const ADDON = 'better_sqlite3.node';

/** ms between two looks whether another process has built it. */
const LOOK_EVERY = 500;

/**
 * Compiles better-sqlite3, because dependencies are installed without their scripts. The compilation takes minutes, so its result is cached
 * per machine. Concurrent test files wait for a lock, because each compilation first deletes the build folder.
 */
export const buildDriver = (): void => {
  const require = createRequire(import.meta.url);
  const folder = dirname(require.resolve('better-sqlite3/package.json'));
  const { version } = require('better-sqlite3/package.json') as { readonly version: string };
  const addon = join(folder, 'build/Release', ADDON);
  const isBuilt = (): boolean => existsSync(join(folder, 'prebuilds')) || existsSync(addon);
  const lock = join(folder, 'being-built');
  while (!isLocked(lock));
  try {
    if (isBuilt()) return;
    const cached = cachedDirectory(`better-sqlite3-${version}`, (directory) => {
      const { status, stderr } = spawnSync('npm', ['run', 'install'], { cwd: folder, encoding: 'utf8', timeout: TEN_MINUTES });
      if (status !== 0) throw new Error(`better-sqlite3 could not be built:\n${stderr.slice(-2000)}`);
      copyFileSync(addon, join(directory, ADDON));
    });
    mkdirSync(dirname(addon), { recursive: true });
    copyFileSync(join(cached, ADDON), addon);
  } finally {
    rmSync(lock, { recursive: true, force: true });
  }
};

/** Whether this process has the lock now; otherwise it has waited a little. */
const isLocked = (lock: string): boolean => {
  try {
    mkdirSync(lock);
    return true;
  } catch {
    // Who left it there so long was ended while it built.
    const made = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - made > TEN_MINUTES) rmSync(lock, { recursive: true, force: true });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOOK_EVERY);
    return false;
  }
};
