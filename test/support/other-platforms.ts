/** Simulates macOS and Windows until the test ends. These functions change global state, so only `e2e` files may use them. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

type Call = (path: string, ...rest: unknown[]) => unknown;

/** Wraps a function of `node:fs` or `node:fs/promises`, also for the modules that import it by name. */
const intercept = (module: object, name: string, wrap: (original: Call) => Call): void => {
  const original = Reflect.get(module, name) as Call;
  Reflect.set(module, name, wrap(original));
  syncBuiltinESMExports();
  onTestFinished(() => {
    Reflect.set(module, name, original);
    syncBuiltinESMExports();
  });
};

export const systemError = (code: string): NodeJS.ErrnoException => Object.assign(new Error(`${code}: simulated`), { code });

export const simulatePlatform = (platform: NodeJS.Platform): void => {
  const actual = process.platform;
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: actual }));
};

/** Makes `stat` report the device 0, unlike `fstat`, as some versions of Node.js do on Windows. */
export const simulateStatWithoutDevice = (): void =>
  intercept(fs.promises, 'stat', (original) => async (path, ...rest) => {
    const stats = (await original(path, ...rest)) as fs.Stats | fs.BigIntStats;
    return Object.assign(stats, { dev: typeof stats.dev === 'bigint' ? 0n : 0 });
  });

/** Fails every other attempt to rename or delete a path below `folder`, beginning with the first. Returns the functions that have failed. */
export const simulateVirusScanner = (folder: string): ReadonlySet<string> => {
  const failed = new Set<string>();
  const scanned = new Set<string>();
  const block = (module: object, name: string): void =>
    intercept(module, name, (original) => (path, ...rest) => {
      if (!String(path).startsWith(folder) || !fs.existsSync(path) || scanned.delete(path)) return original(path, ...rest);
      scanned.add(path);
      failed.add(name);
      if (module === fs) throw systemError('EPERM');
      return Promise.reject(systemError('EPERM'));
    });
  for (const name of ['rename', 'unlink']) block(fs.promises, name);
  for (const name of ['renameSync', 'rmSync']) block(fs, name);
  return failed;
};

/** Makes these names in `folder` lead to the directory that is created first, as on a file system that ignores case. */
export const simulateIgnoredCase = (folder: string, names: readonly string[]): void => {
  const links = new Set<string>();
  intercept(fs, 'mkdirSync', (original) => (path, ...rest) => {
    const isNew = dirname(String(path)) === folder && names.includes(basename(path)) && !fs.existsSync(path);
    const created = original(path, ...rest);
    for (const name of isNew ? names.filter((other) => other !== basename(path)) : []) {
      fs.symlinkSync(path, join(folder, name));
      links.add(name);
    }
    return created;
  });
  intercept(fs, 'readdirSync', (original) => (path, ...rest) => {
    const found = original(path, ...rest) as string[];
    return join(String(path), '.').replace(/\/$/, '') === folder ? found.filter((name) => !links.has(name)) : found;
  });
};
