import { existsSync } from 'node:fs';
import { mkdir, open, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inject } from 'vitest';
import type {} from './build-once-setup.js';

const { waitForLock } = createRequire(import.meta.url)('fs-native-extensions') as { waitForLock(fd: number): Promise<void> };

/**
 * Returns a directory that `build` has filled. The first caller in a Vitest run builds it, and the callers in all other test processes wait
 * for the result, which they must not modify. Only `e2e` files can call this.
 */
export const buildOnce = async (name: string, build: (directory: string) => Promise<unknown>): Promise<string> => {
  const artifacts = inject('artifacts');
  if (artifacts === undefined) throw new Error('buildOnce needs the global setup test/support/build-once-setup.ts');
  const directory = join(artifacts, name);
  await mkdir(artifacts, { recursive: true });
  // The kernel releases the lock when the file is closed, even if the process is killed.
  const lock = await open(`${directory}.lock`, 'a');
  try {
    await waitForLock(lock.fd);
    if (!existsSync(`${directory}.done`)) {
      await rm(directory, { recursive: true, force: true });
      await mkdir(directory);
      await build(directory);
      await writeFile(`${directory}.done`, '');
    }
    return directory;
  } finally {
    await lock.close();
  }
};
