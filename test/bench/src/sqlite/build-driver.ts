import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { cachedDirectory } from '../cache.js';

const BUILD_TIMEOUT_MS = 600_000;
const ADDON = 'better_sqlite3.node';
/** Interval in ms at which a process retries the lock while another one builds. */
const LOCK_POLL_MS = 500;

/**
 * Compiles better-sqlite3, because dependencies are installed without their scripts. Builds are cached per machine. Concurrent test files
 * wait for a lock, because each compilation first deletes the build folder.
 *
 * `.ci/run` sets `CFLAGS` to compile faster. A run without them, such as a benchmark, replaces that build with the default one. A run
 * on another major version of Node replaces either.
 */
export const buildDriver = (importer: string | URL = import.meta.url): void => {
  const require = createRequire(importer);
  const folder = dirname(require.resolve('better-sqlite3/package.json'));
  const { version } = require('better-sqlite3/package.json') as { readonly version: string };
  const addon = join(folder, 'build/Release', ADDON);
  const lock = join(folder, 'being-built');
  const defaultKey = `better-sqlite3-${version}-abi${process.versions.modules}`;
  const key = defaultKey + (process.env.CFLAGS ?? '').replace(/\W/g, '-');
  const marker = join(folder, 'build/cache-key');
  while (!tryLock(lock));
  try {
    const installedKey = existsSync(addon) && existsSync(marker) ? readFileSync(marker, 'utf8') : undefined;
    if (existsSync(join(folder, 'prebuilds')) || installedKey === key || installedKey === defaultKey) return;
    const cached = cachedDirectory(key, (directory) => {
      const { status, stderr } = spawnSync('npm', ['run', 'install'], { cwd: folder, encoding: 'utf8', timeout: BUILD_TIMEOUT_MS });
      if (status !== 0) throw new Error(`better-sqlite3 could not be built:\n${stderr.slice(-2000)}`);
      copyFileSync(addon, join(directory, ADDON));
    });
    mkdirSync(dirname(addon), { recursive: true });
    for (const file of [addon, marker]) rmSync(file, { force: true });
    copyFileSync(join(cached, ADDON), addon);
    writeFileSync(marker, key);
  } finally {
    rmSync(lock, { recursive: true, force: true });
  }
};

/** Returns true if this process now holds the lock. Otherwise it has waited for one poll interval. */
const tryLock = (lock: string): boolean => {
  try {
    mkdirSync(lock);
    return true;
  } catch {
    // A lock this old was left by a process that was killed while it built.
    const createdAt = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - createdAt > BUILD_TIMEOUT_MS) rmSync(lock, { recursive: true, force: true });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, LOCK_POLL_MS);
    return false;
  }
};
