import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { failure, follow, IDENTITY, identityOfFormat, now, storageOn } from '../support.js';

const used = (): MemoryDisk => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk);
  open();
  now(storage.close());
  return disk;
};

test('a storage keeps the generation of its first open', () => {
  const disk = new MemoryDisk();
  const first = storageOn(disk);
  expect(first.open({ ...IDENTITY, newGeneration: 'g1' })).toMatchObject({ generation: 'g1', position: 0 });
  now(first.storage.close());
  expect(storageOn(disk).open({ ...IDENTITY, newGeneration: 'g2' }).generation).toBe('g1');
});

test('the data of another node or cluster is refused with a message that names the owner', () => {
  for (const other of [
    { ...IDENTITY, node: 'b' },
    { ...IDENTITY, cluster: 'bank' },
  ]) {
    const disk = used();
    const error = failure(storageOn(disk).storage.open(other));
    expect(error).toMatchObject({ name: 'StorageError', code: 'FOREIGN_STORAGE' });
    expect(error.message).toContain('./data/a holds the data of node "a" of cluster "shop"');
    // The lock was released.
    expect(storageOn(disk).open().generation).toBe('first');
  }
});

test('a directory with the CURRENT file of LevelDB is refused', () => {
  const disk = new MemoryDisk();
  disk.put('CURRENT', Buffer.from('MANIFEST-000002\n'));
  const error = failure(storageOn(disk).storage.open(IDENTITY));
  expect(error).toMatchObject({ name: 'StorageError', code: 'FOREIGN_STORAGE' });
  expect(error.message).toContain('./data/a holds CURRENT, which @synod/storage-level wrote');
});

test('a format that this version does not know is refused', () => {
  const disk = used();
  disk.put('IDENTITY', identityOfFormat(3));
  const error = failure(storageOn(disk).storage.open(IDENTITY));
  expect(error).toMatchObject({ code: 'UNKNOWN_FORMAT' });
  expect(error.message).toContain('./data/a is in storage format 3, and this version of Synod reads formats up to 2');
});

test('a locked directory is refused with a remedy', () => {
  const disk = new MemoryDisk();
  storageOn(disk).open();
  const error = failure(storageOn(disk).storage.open(IDENTITY));
  expect(error).toMatchObject({ name: 'StorageError', code: 'STORAGE_LOCKED' });
  expect(error.message).toContain('./data/a is in use by another process');
  expect(error.message).toContain('Stop that process');
});

test('closing a refused storage does not release the lock of the open one', () => {
  const disk = new MemoryDisk();
  storageOn(disk).open();
  const { storage } = storageOn(disk);
  expect(failure(storage.open(IDENTITY))).toMatchObject({ code: 'STORAGE_LOCKED' });
  now(storage.close());
  expect(failure(storageOn(disk).storage.open(IDENTITY))).toMatchObject({ code: 'STORAGE_LOCKED' });
});

test('an open that fails at any operation closes its files and releases the lock', () => {
  for (let failsAt = 2, isComplete = false; !isComplete; failsAt++) {
    const disk = used();
    let operations = 0;
    disk.fails = (operation) => ++operations === failsAt && !operation.startsWith('close');
    const began = disk.history.length;
    const { state } = follow(storageOn(disk).storage.open(IDENTITY));
    isComplete = operations < failsAt;
    if (state === 'done') continue;
    const done = disk.history.slice(began).filter((_, at) => at !== failsAt - 1);
    const names = (kind: string): string[] => done.filter((one) => one.startsWith(kind)).map((one) => one.slice(kind.length));
    expect([...names('close ').sort(), done.at(-1)], disk.history[began + failsAt - 1]).toEqual([...names('open ').sort(), 'unlock']);
  }
});

test('without an identity file, even an empty segment is refused unless it is the first', () => {
  const disk = new MemoryDisk();
  disk.put('segment-0000000002', new Uint8Array(1024));
  expect(failure(storageOn(disk).storage.open(IDENTITY)).code).toBe('DAMAGED_IDENTITY');
});
