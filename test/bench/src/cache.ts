import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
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

/** Installs npm packages once per machine, without running their scripts, and returns the directory that has their `node_modules`. */
export const cachedPackages = (key: string, ...packages: readonly string[]): string =>
  cachedDirectory(key, (cwd) => {
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    const flags = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
    execFileSync('npm', ['install', ...flags, ...packages], { cwd, stdio: 'pipe' });
  });
