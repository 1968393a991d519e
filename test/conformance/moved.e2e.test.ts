import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Recovered, Storage } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { describe, expect, onTestFinished, test } from 'vitest';
import { FileStorage } from '../../packages/storage-file/src/log/file-storage.js';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { copyDirectory } from '../support/copy-directory.js';
import { directory as parent } from '../support/machine.js';
import { append, contents, done, IDENTITY } from '../support/storage.js';

/** Storages that keep their data in a directory, and the files by which they lock it. */
const storages: readonly (readonly [name: string, at: (path: string) => Storage, locks: RegExp])[] = [
  ['files', (path) => new FileStorage(new NodeDisk(path), { segmentBytes: 64 << 10, label: path }), /^LOCK$/],
  ['LevelDB', (path) => new LevelStorage({ directory: path }), /lock$/i],
];

/** Removes a directory in which another thread may be creating or renaming a file, such as the next segment. */
const removeLiveDirectory = (path: string): void => {
  try {
    rmSync(path, { recursive: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw error;
    removeLiveDirectory(path);
  }
};

describe.each(storages)('the storage on %s', (_, at, locks) => {
  const start = async (path: string): Promise<{ readonly storage: Storage; readonly recovered: Recovered }> => {
    const storage = at(path);
    onTestFinished(async () => void (await done(storage.close())));
    return { storage, recovered: await done(storage.open(IDENTITY)) };
  };
  const started = async () => {
    const path = join(await parent(), 'a');
    const { storage } = await start(path);
    await append(storage, 'before');
    return { path, storage };
  };

  test('refuses a second start without changing any file, even if the lock files were deleted', async () => {
    const { path, storage } = await started();
    for (const name of readdirSync(path)) if (locks.test(name)) rmSync(join(path, name));
    await expect(start(path)).rejects.toMatchObject({
      code: 'STORAGE_LOCKED',
      message: expect.stringMatching(/(?:IDENTITY|MANIFEST-\d+) is in use by another process/),
    });
    // Write several segments, to check that the preallocated ones still exist.
    for (let i = 0; i < 8; i++) await append(storage, 'x'.repeat(30_000));
    await append(storage, 'after');
    await done(storage.close());
    const { recovered } = await start(path);
    expect(contents(recovered).map((content) => content.slice(0, 6))).toEqual(['before', ...Array(8).fill('xxxxxx'), 'after']);
  });

  test.each<[what: string, act: (path: string) => void]>([
    ['removed', removeLiveDirectory],
    ['moved away', (path) => renameSync(path, `${path}-elsewhere`)],
    [
      'replaced by a copy',
      (path) => {
        renameSync(path, `${path}-elsewhere`);
        copyDirectory(`${path}-elsewhere`, path);
      },
    ],
  ])('stops acknowledging writes once its directory was %s', async (_, act) => {
    const { path, storage } = await started();
    act(path);
    const appending = async (): Promise<never> => {
      for (;;) await append(storage, 'after');
    };
    await expect(appending()).rejects.toMatchObject({ name: 'StorageError', code: 'DATA_MOVED', message: expect.stringContaining(path) });
    await expect(append(storage, 'later')).rejects.toMatchObject({ code: 'DATA_MOVED' });
  });

  test('keeps every acknowledged record if its directory is moved back', async () => {
    const { path, storage } = await started();
    renameSync(path, `${path}-elsewhere`);
    let acknowledged = 1;
    const appending = async (): Promise<never> => {
      for (;;) {
        await append(storage, 'after');
        acknowledged++;
      }
    };
    await expect(appending()).rejects.toMatchObject({ code: 'DATA_MOVED' });
    await done(storage.close());
    renameSync(`${path}-elsewhere`, path);
    expect(contents((await start(path)).recovered).length).toBeGreaterThanOrEqual(acknowledged);
  });
});
