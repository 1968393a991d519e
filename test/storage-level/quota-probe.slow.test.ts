import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { silentLogger } from '@synod/core';
import type { Storage } from '@synod/core/storage';
import type { Keys } from '@synod/encryption';
import { ClassicLevel } from 'classic-level';
import { expect, onTestFinished, test, vi } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/src/encrypted-storage.js';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { append, checkpointOf, contents, directory, done, IDENTITY, LEARNER } from './support.js';

const MIB = 1 << 20;
const OLD = { current: 'old', keys: { old: randomBytes(32) } };
const NEW = { current: 'new', keys: { new: randomBytes(32) } };
const BOTH = { current: 'new', keys: { ...OLD.keys, ...NEW.keys } };

/** Lets the database and each other file grow by `quota.bytes`, while the disk reports its real free space. */
const simulateQuota = async () => {
  const quota = { bytes: Number.POSITIVE_INFINITY, probedBytes: 0 };
  const used = new WeakMap<object, number>();
  const exceeds = (file: object, bytes: number): boolean => used.set(file, (used.get(file) ?? 0) + bytes).get(file)! > quota.bytes;
  await using handle = await open(import.meta.filename);
  const files: FileHandle = Object.getPrototypeOf(handle);
  vi.spyOn(files, 'appendFile').mockImplementation(async function (this: FileHandle, data) {
    const { length } = data as Uint8Array;
    if (exceeds(this, length)) throw Object.assign(new Error('EDQUOT: disk quota exceeded, write'), { code: 'EDQUOT' });
    quota.probedBytes += length;
  });
  const { batch } = ClassicLevel.prototype;
  const limitedBatch = function (this: ClassicLevel, puts: readonly { readonly value: Uint8Array }[], options: object) {
    const bytes = puts.reduce((sum, { value }) => sum + value.length, 0);
    if (!exceeds(this, bytes)) return Reflect.apply(batch, this, [puts, options]);
    return Promise.reject(Object.assign(new Error('IO error: 000003.log: Disk quota exceeded'), { code: 'LEVEL_IO_ERROR' }));
  };
  vi.spyOn(ClassicLevel.prototype, 'batch').mockImplementation(limitedBatch as never);
  onTestFinished(() => void vi.restoreAllMocks());
  return quota;
};

const nodeIn = (at: string) => {
  const warn = vi.fn();
  const run = async (keys: Keys, use?: (storage: Storage) => Promise<unknown>) => {
    const storage = new EncryptedStorage(new LevelStorage({ directory: at }), keys, { ...silentLogger, warn });
    const recovered = await done(storage.open(IDENTITY));
    await use?.(storage);
    await done(storage.close());
    return recovered;
  };
  return { run, warn };
};

test('a node without room under its quota for a re-encryption starts and writes, and a later start completes it', async () => {
  const at = directory();
  const [quota, { run, warn }] = [await simulateQuota(), nodeIn(at)];
  await run(OLD, (storage) => done(storage.checkpoint(LEARNER, 0, [randomBytes(2 * MIB), randomBytes(2 * MIB)])));

  quota.bytes = 3 * MIB;
  await run(BOTH, (storage) => append(storage, 'one'));
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`no room to encrypt ${LEARNER} with key new`));
  expect(readdirSync(at).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  await expect(run(NEW)).rejects.toMatchObject({ code: 'UNKNOWN_KEY' });

  quota.bytes = 100 * MIB;
  await run(BOTH);
  const recovered = await run(NEW);
  expect([checkpointOf(recovered, LEARNER)?.length, contents(recovered)]).toEqual([2, ['one']]);
});

test.each([
  [3 * MIB, 1],
  [100 * MIB, 0],
])('many small roles share one measurement of a quota of %i bytes', async (bytes, warnings) => {
  const [quota, { run, warn }] = [await simulateQuota(), nodeIn(directory())];
  const records = Array.from({ length: 10 }, (_, i) => ({ role: `group-${i}/acceptor`, bytes: randomBytes(100) }));
  await run(OLD, (storage) => done(storage.append(records)));
  quota.bytes = bytes;
  await run(BOTH);
  expect(warn).toHaveBeenCalledTimes(warnings);
  expect(quota.probedBytes).toBe(Math.min(bytes, 25 * MIB));
});
