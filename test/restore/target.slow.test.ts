import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, MemoryStorage, memoryTransport, type Part, type RestoreOptions, restoreNode, StorageError } from '@synod/core';
import { defineStorage, STORAGE, type Storage, type StorageOwner, type StoredRecord } from '@synod/core/storage';
import { encrypted } from '@synod/encryption';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { describe, expect, test } from 'vitest';
import { KEYS } from '../durability/workloads/file-storage.js';
import { backupOf } from '../support/backup.js';
import { counters } from '../support/counters.js';
import { directory } from '../support/machine.js';
import { part } from '../support/part.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { counterAt } from './own-path.js';

const cluster = colocated(['a']);

const driverStorage = (): Part => {
  let owner: StorageOwner | undefined;
  let holder: object | undefined;
  const records: StoredRecord[] = [];
  const checkpoints = new Map<string, { role: string; covers: number; chunks: Uint8Array[] }>();
  return defineStorage((host) => ({
    lock: async () => {
      if ((holder ??= host) !== host) throw new StorageError('STORAGE_LOCKED', 'the data is in use');
      return owner;
    },
    create: async (created) => (owner = created),
    load: async () => ({ checkpoints: [...checkpoints.values()], records: [...records] }),
    append: async (batch) => records.push(...batch),
    checkpoint: async (role, covers, chunks) => checkpoints.set(role, { role, covers, chunks: [...chunks] }),
    close: async () => (holder = holder === host ? undefined : holder),
  }));
};

const partOf = (storage: Storage): Part => part(({ bind }) => void bind(STORAGE).toConstantValue(storage));

/** A storage with only the public methods. */
const handWritten = (): Part => {
  const inner = new MemoryStorage();
  return partOf({
    capabilities: inner.capabilities,
    open: (identity) => inner.open(identity),
    append: (records) => inner.append(records),
    checkpoint: (role, covers, state) => inner.checkpoint(role, covers, state),
    close: () => inner.close(),
  });
};

type StorageIn = (directory: string) => Part;
const STORAGES: [string, StorageIn][] = [
  ['files', (directory) => fileStorage({ directory })],
  ['LevelDB', (directory) => levelStorage({ directory })],
  ['encrypted files', (directory) => encrypted(fileStorage({ directory }), KEYS)],
  ['a driver', driverStorage],
  ['an encrypted driver', () => encrypted(driverStorage(), KEYS)],
  ['memory', () => partOf(new MemoryStorage())],
];

const nodesOf = (name: string, ...parts: Part[]) =>
  new RealTimeNodes({ name, ids: ['a'], parts: (_, network) => [memoryTransport(network), ...parts] });

/** Runs a node whose total is 3 in the backup, and 7 in its directory and at its own path. */
const setUp = async (storageIn: StorageIn = (directory) => fileStorage({ directory })) => {
  const place = await directory();
  const [oldFiles, files] = [counterAt(join(place, 'old-files')), counterAt(join(place, 'new-files'))];
  const old = await nodesOf('old', fileStorage({ directory: join(place, 'old') }), oldFiles).start('a');
  await old.of(oldFiles).submit(3, LONG_DEADLINE);
  const backup = await backupOf(old);
  await old.of(oldFiles).submit(4, LONG_DEADLINE);
  await old.stop();
  const storage = storageIn(join(place, 'new'));
  const restore = (options: Partial<RestoreOptions> = {}, copies = [backup]) =>
    restoreNode({ self: 'a', name: 'new', cluster, ...options }, copies, storage, files);
  return { place, files, backup, restore, copy: fileCopy({ directory: join(place, 'old') }), next: nodesOf('new', storage, files) };
};

test.each([...STORAGES, ['a hand-written storage', handWritten]] as [string, StorageIn][])(
  'a restore into %s of a running or stopped node is refused before the state machine changes',
  async (_, storageIn) => {
    const { files, restore, next } = await setUp(storageIn);
    await restore();
    await next.start('a');
    const add = (by: number) => next.node('a').of(files).submit(by, LONG_DEADLINE);
    expect(await add(20)).toBe(23);
    await expect(restore()).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    expect(await add(20)).toBe(43);
    await next.stop('a');
    await expect(restore()).rejects.toMatchObject({ code: 'NOT_EMPTY' });
    await expect(restore({ name: 'other' })).rejects.toMatchObject({ code: 'FOREIGN_STORAGE' });
    await next.start('a');
    expect(await add(20)).toBe(63);
  },
);

test.each(STORAGES)('a refused restore leaves %s usable under another name', async (_, storageIn) => {
  const { place, files, restore, copy, next } = await setUp(storageIn);
  await expect(restore({ name: 'old' })).rejects.toMatchObject({ code: 'SAME_CLUSTER' });
  await expect(restore({ name: 'first' }, [copy])).rejects.toMatchObject({ code: 'STATE_LOST' });
  await expect(restore({ name: 'second', confirm: () => false })).rejects.toMatchObject({ code: 'NOT_CONFIRMED' });
  expect(existsSync(join(place, 'new'))).toBe(false);
  // The declined restore has created files at the machine's own path.
  await restore({ confirmOwnFiles: ['files'] });
  expect(await (await next.start('a')).of(files).query(undefined, LONG_DEADLINE)).toBe(3);
});

test('a refused restore leaves a hand-written storage usable under another name, unless a state machine has its own path', async () => {
  const [storage, old] = [handWritten(), await nodesOf('old', partOf(new MemoryStorage()), counters).start('a')];
  await old.of(counters).submit({ add: 2 }, LONG_DEADLINE);
  const copies = [await backupOf(old)];
  const refused = restoreNode({ self: 'a', name: 'first', cluster, confirm: () => false }, copies, storage, counters);
  await expect(refused).rejects.toMatchObject({ code: 'NOT_CONFIRMED' });
  await restoreNode({ self: 'a', name: 'second', cluster }, copies, storage, counters);
});

test.each([
  ['files', fileStorage, levelStorage],
  ['LevelDB', levelStorage, fileStorage],
])('a restore into %s refuses the directory of the other storage before the state machine changes', async (_, target, other) => {
  const { place, files, restore } = await setUp((directory) => target({ directory }));
  const node = await nodesOf('new', other({ directory: join(place, 'new') }), files).start('a');
  await node.of(files).submit(20, LONG_DEADLINE);
  await expect(restore()).rejects.toBeInstanceOf(StorageError);
  expect(await node.of(files).query(undefined, LONG_DEADLINE)).toBe(20);
});

test('a further node that is in use refuses the restore, and the first node stays usable under another name', async () => {
  const { place, restore } = await setUp();
  const storage = fileStorage({ directory: join(place, 'b') });
  await nodesOf('new', storage, counters).start('a');
  const options = { name: 'first', cluster: colocated(['a', 'b']), otherNodes: { b: storage } };
  await expect(restore(options)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
  expect(existsSync(join(place, 'new-files/counter.json'))).toBe(false);
  await restore();
});

describe('a state machine with its own path', () => {
  test('needs the files of the node whose checkpoint is restored', async () => {
    const { place, files, backup, restore, copy, next } = await setUp();
    for (const copies of [[copy], [backup, copy]])
      await expect(restore({}, copies)).rejects.toMatchObject({ code: 'STATE_LOST', message: expect.stringContaining('files of node a') });
    cpSync(join(place, 'old-files'), join(place, 'new-files'), { recursive: true });
    await restore({ confirmOwnFiles: ['files'] }, [backup, copy]);
    expect(await (await next.start('a')).of(files).query(undefined, LONG_DEADLINE)).toBe(7);
  });

  test('keeps its files until their overwriting is confirmed', async () => {
    const { place, restore } = await setUp();
    cpSync(join(place, 'old-files'), join(place, 'new-files'), { recursive: true });
    const contents = () => readFileSync(join(place, 'new-files/counter.json'), 'utf8');
    const before = contents();
    for (const isAccepted of [false, true])
      await expect(restore({ confirm: () => isAccepted })).rejects.toMatchObject({
        code: 'NOT_CONFIRMED',
        message: expect.stringContaining('SYNOD_RESTORE_OWN_FILES=files'),
      });
    expect(contents()).toBe(before);
    await restore({ confirmOwnFiles: ['files'] });
    expect(contents()).not.toBe(before);
  });

  test('needs no files for a backup that the caller has wrapped', async () => {
    const { files, backup, restore, next } = await setUp();
    await restore({ confirm: () => true }, [{ label: 'wrapped', read: () => backup.read() }]);
    expect(await (await next.start('a')).of(files).query(undefined, LONG_DEADLINE)).toBe(3);
  });
});
