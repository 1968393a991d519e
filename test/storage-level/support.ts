import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Recovered } from '@synod/core/storage';
import { onTestFinished } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/dist/level-storage.js';
import { copyDirectory } from '../support/copy-directory.js';
import { ACCEPTOR, append, done, IDENTITY, pieces, record } from '../support/storage.js';

export { ACCEPTOR, append, checkpointOf, contents, done, IDENTITY, pieces, record } from '../support/storage.js';

export const LEARNER = 'counters/learner';

/** Returns the path of a directory that does not exist yet, and is removed after the test. */
export const directory = (): string => {
  const parent = mkdtempSync(join(tmpdir(), 'synod-level-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  return join(parent, 'a');
};

export const copyOf = (original: string): string => {
  const copy = directory();
  copyDirectory(original, copy);
  return copy;
};

/** Opens a storage, passes it and the recovered data to `body`, and closes it. */
export const withStorage = async <T>(at: string, body: (storage: LevelStorage, recovered: Recovered) => T | Promise<T>): Promise<T> => {
  const storage = new LevelStorage({ directory: at });
  try {
    return await body(storage, await done(storage.open(IDENTITY)));
  } finally {
    await done(storage.close());
  }
};

export const filesIn = (at: string, ending: string): string[] =>
  readdirSync(at)
    .filter((name) => name.endsWith(ending))
    .sort();

/** Returns the directory of a closed storage with a checkpoint and later records. */
export const stopped = async (): Promise<string> => {
  const at = directory();
  await withStorage(at, async (storage) => {
    await append(storage, 'one', 'two');
    await done(storage.checkpoint(ACCEPTOR, 2, pieces('state', 'of both')));
    await append(storage, 'three');
    await done(storage.append([record('other', LEARNER)]));
    await append(storage, 'four');
  });
  return at;
};
