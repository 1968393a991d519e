import { defineStorage, type StorageDriver, type StoredData } from '@synod/core/storage';
import { type StoragePlace, storageSuite } from '@synod/core/testing';
import { expect, test } from 'vitest';
import { EncryptedStorage } from '../../../packages/encryption/src/encrypted-storage.js';
import { MemoryDatabase } from '../../support/memory-database.js';

/** Returns the methods that replace those of the correct driver. */
type Bug = (driver: StorageDriver, database: MemoryDatabase) => Partial<StorageDriver>;

const MIB = 1024 * 1024;
const KEYS = { current: 'k', keys: { k: new Uint8Array(32).fill(7) } };
const WITHOUT_CHECKSUMS = /\(in a store without checksums/;
const [LARGE, MANY] = ['accepts a record of 2 MiB', 'keeps many small records'];

/** Runs the case of the suite whose title begins with `title`. */
const runCase = (title: string, bug: Bug, isEncrypted = false): Promise<void> => {
  const create = async (): Promise<StoragePlace> => {
    const database = new MemoryDatabase();
    const { storage } = defineStorage(() => ({ ...database.driver(), ...bug(database.driver(), database) }));
    return { storage: isEncrypted ? () => new EncryptedStorage(storage(), KEYS) : storage, close: async () => {} };
  };
  const bodies: (() => Promise<void>)[] = [];
  storageSuite(
    { describe: (_, body) => body(), it: (name, body) => name.startsWith(title) && bodies.push(body) },
    { name: 'under test', capabilities: { durable: true }, create },
  );
  expect(bodies).toHaveLength(1);
  return bodies[0]!();
};

const loads =
  (change: (database: MemoryDatabase) => Partial<StoredData>): Bug =>
  (_, database) => ({ load: async () => ({ ...database.clone(), ...change(database) }) });

const limits =
  ({ records = Number.POSITIVE_INFINITY, append = Number.POSITIVE_INFINITY, value = Number.POSITIVE_INFINITY }): Bug =>
  (driver) => {
    const checked = (bytes: Uint8Array): Uint8Array => {
      if (bytes.length > value) throw new Error('the value is too large');
      return bytes;
    };
    return {
      async append(batch) {
        const total = batch.reduce((sum, { bytes }) => sum + checked(bytes).length, 0);
        if (batch.length > records || total > append) throw new Error('the request is too large');
        await driver.append(batch);
      },
      checkpoint: async (role, covers, chunks) => driver.checkpoint(role, covers, Array.from(chunks, checked)),
    };
  };

const wholeBuffer = (bytes: Uint8Array) => new Uint8Array(bytes.buffer);
const losesEmptyCheckpoints = loads(({ checkpoints }) => ({ checkpoints: checkpoints.filter(({ chunks }) => chunks.length > 0) }));

test.each<[string, string, Bug]>([
  [
    'keeps the tail of an older checkpoint',
    'keeps no chunk of a longer checkpoint',
    (driver, database) => ({
      checkpoint(role, covers, source) {
        const [chunks, older] = [[...source], database.checkpoints.find((each) => each.role === role)?.chunks ?? []];
        return driver.checkpoint(role, covers, [...chunks, ...older.slice(chunks.length)]);
      },
    }),
  ],
  [
    'stores the whole buffer of a record',
    'keeps only the bytes',
    (driver) => ({ append: (records) => driver.append(records.map((record) => ({ ...record, bytes: wholeBuffer(record.bytes) }))) }),
  ],
  [
    'stores the whole buffer of a chunk',
    'keeps only the bytes',
    (driver) => ({ checkpoint: (role, covers, chunks) => driver.checkpoint(role, covers, Array.from(chunks, wholeBuffer)) }),
  ],
  [
    'truncates the role of a checkpoint at 134 characters',
    'keeps roles separate',
    (driver) => ({ checkpoint: (role, covers, chunks) => driver.checkpoint(role.slice(0, 134), covers, chunks) }),
  ],
  ['loses an empty checkpoint', 'accepts a checkpoint without chunks', losesEmptyCheckpoints],
  ['loads only 10,000 records', MANY, loads(({ records }) => ({ records: records.slice(0, 10_000) }))],
  [
    'loads only 1,000 chunks',
    'returns a checkpoint in the chunks',
    loads(({ checkpoints }) => ({ checkpoints: checkpoints.map((each) => ({ ...each, chunks: each.chunks.slice(0, 1_000) })) })),
  ],
  ['takes only 999 records at once', MANY, limits({ records: 999 })],
  ['takes only 4,000,000 bytes at once', LARGE, limits({ append: 4_000_000 })],
  ['takes only values of 4,000,000 bytes', LARGE, limits({ value: 4_000_000 })],
])('a driver that %s is detected', async (_, title, bug) => {
  await runCase(title, () => ({}));
  await expect(runCase(title, bug)).rejects.toThrow(WITHOUT_CHECKSUMS);
});

test('a driver behind a wrapper is tested without checksums too', async () => {
  await expect(runCase('accepts a checkpoint without chunks', losesEmptyCheckpoints, true)).rejects.toThrow(WITHOUT_CHECKSUMS);
});

test('a driver that fails only with checksums is detected', async () => {
  const skipsShortLastChunk = loads(({ checkpoints }) => ({
    checkpoints: checkpoints.map((each) => ({ ...each, chunks: each.chunks.filter(({ length }) => length !== 24) })),
  }));
  await expect(runCase('accepts a checkpoint without chunks', skipsShortLastChunk)).rejects.toMatchObject({ code: 'DAMAGED_LOG' });
});

test.each([LARGE, MANY])('a driver with exactly the documented limits passes "%s"', async (title) => {
  await expect(runCase(title, limits({ records: 1_000, append: 4 * MIB, value: 4 * MIB }))).resolves.toBeUndefined();
});
