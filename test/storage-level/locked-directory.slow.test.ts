import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NodeDisk } from '@synod/storage-file';
import { throwError } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { append, directory, done, IDENTITY, withStorage } from './support.js';

const removeAll = (at: string, pattern: RegExp): void => {
  for (const name of readdirSync(at)) if (pattern.test(name)) rmSync(join(at, name));
};

test('a storage whose log was removed acknowledges nothing more', async () => {
  const at = directory();
  await withStorage(at, async (storage) => {
    await append(storage, 'before');
    removeAll(at, /\.log$/);
    const appending = async (): Promise<never> => {
      for (;;) await append(storage, 'after');
    };
    await expect(appending()).rejects.toMatchObject({ name: 'StorageError', code: 'DAMAGED_LOG', message: expect.stringContaining(at) });
    await expect(append(storage, 'later')).rejects.toMatchObject({ code: 'DAMAGED_LOG' });
  });
});

test('a closed database whose logs were removed is refused', async () => {
  const at = directory();
  await withStorage(at, (storage) => append(storage, 'one'));
  removeAll(at, /\.log$/);
  await expect(withStorage(at, () => {})).rejects.toMatchObject({
    code: 'DAMAGED_LOG',
    message: expect.stringContaining('its *.log files are missing'),
  });
});

test('a process that is out of file descriptors skips the check for removed files', async () => {
  const list = vi.spyOn(NodeDisk.prototype, 'list');
  onTestFinished(() => list.mockRestore());
  await withStorage(directory(), async (storage) => {
    list.mockImplementation(() => throwError(() => Object.assign(new Error('EMFILE: too many open files, scandir'), { code: 'EMFILE' })));
    list.mockClear();
    while (list.mock.calls.length === 0) await append(storage, 'one');
    await append(storage, 'after');
  });
});

test.each(['IDENTITY', 'segment-0000000001'])(
  'a directory that contains %s of @synod/storage-file is refused, and no database is created',
  async (name) => {
    const at = directory();
    mkdirSync(at, { recursive: true });
    writeFileSync(join(at, name), 'data');
    const error = await withStorage(at, () => {}).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'StorageError', code: 'FOREIGN_STORAGE' });
    expect((error as Error).message).toContain(`${at} holds ${name}, which @synod/storage-file wrote`);
    expect(readdirSync(at).sort()).toEqual([name, 'owner.lock'].sort());
  },
);

test('a failed open releases the lock', async () => {
  const at = directory();
  await withStorage(at, () => {});
  for (const other of [{ node: 'b' }, { cluster: 'bank' }]) {
    const storage = new LevelStorage({ directory: at });
    const error = await done(storage.open({ ...IDENTITY, ...other })).catch((thrown: Error) => thrown);
    expect(error).toMatchObject({ name: 'StorageError', code: 'FOREIGN_STORAGE' });
    expect((error as Error).message).toContain(`${at} holds the data of node "a" of cluster "shop"`);
  }
  await withStorage(at, (_, recovered) => expect(recovered.generation).toBe('first'));
});

test('a storage keeps the generation of its first open', async () => {
  const at = directory();
  await withStorage(at, () => {});
  const storage = new LevelStorage({ directory: at });
  expect(await done(storage.open({ ...IDENTITY, newGeneration: 'second' }))).toMatchObject({ generation: 'first', position: 0 });
  await done(storage.close());
});

/** Returns a directory as a power failure during the creation of a database leaves it, with `others` added. */
const unfinishedDatabase = (others: Readonly<Record<string, string>> = {}): string => {
  const at = directory();
  mkdirSync(at);
  const files = { CURRENT: 'MANIFEST-000001\n', 'MANIFEST-000001': '', '000003.log': '', ...others };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(at, name), text);
  return at;
};

test('a database whose creation was interrupted is created again', async () => {
  const at = unfinishedDatabase();
  await withStorage(at, (storage) => append(storage, 'one'));
  await withStorage(at, (_, recovered) => expect(recovered.position).toBe(1));
});

test.each([{ '000003.log': 'data' }, { '000005.ldb': 'data' }, { CONTENTS: 'data' }, { CURRENT: 'MANIFEST-000002\n' }])(
  'a database with a corrupt manifest is not discarded if it may hold data: %o',
  async (others) => {
    const at = unfinishedDatabase({ 'MANIFEST-000002': '', ...others });
    await expect(withStorage(at, () => {})).rejects.toMatchObject({ code: 'DAMAGED_LOG' });
    expect(readdirSync(at)).toEqual(expect.arrayContaining(['CURRENT', '000003.log', ...Object.keys(others)]));
  },
);
