import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const CACHE = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'synod-tests');

/**
 * Returns the directory that `build` filled for `key`, and calls `build` only if no earlier test run did. The key must identify all inputs
 * except the platform. Concurrent callers may both build; an interrupted build is never used.
 */
export const cachedDirectory = (key: string, build: (directory: string) => void): string => {
  const target = join(CACHE, `${key}-${process.platform}-${process.arch}`);
  if (existsSync(target)) return target;
  mkdirSync(CACHE, { recursive: true });
  const draft = mkdtempSync(`${target}.draft-`);
  try {
    build(draft);
    renameSync(draft, target);
  } catch (error) {
    if (!existsSync(target)) throw error;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
  return target;
};

/**
 * Installs the packages of `test/third-party/NAME` from its lockfile, once per machine and without running their scripts. Returns the
 * directory that has their `node_modules`.
 */
export const lockedPackages = (name: 'miniflare' | 'orms' | 'redis-clients' | 'restate'): string => {
  const source = new URL(`../../third-party/${name}/`, import.meta.url);
  const digest = hash('sha256', readFileSync(new URL('package-lock.json', source)));
  return cachedDirectory(`${name}-${digest.slice(0, 12)}`, (cwd) => {
    cpSync(source, cwd, { recursive: true });
    execFileSync('npm', ['ci', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', '--legacy-peer-deps'], {
      cwd,
      stdio: 'pipe',
    });
  });
};
