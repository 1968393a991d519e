import { randomBytes } from 'node:crypto';
import { cp, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  backupCopy,
  colocated,
  group,
  MemoryNetwork,
  memoryTransport,
  multiPaxos,
  readData,
  restoreNode,
  startNode,
  state,
} from '@synod/core';
import { decryptedCopy, decryptedStream, encrypted, encryptedStream, type KeySource } from '@synod/encryption';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const texts = group(
  'texts',
  multiPaxos({ snapshot: { slots: 8 } }),
  state({
    initial: { all: [] as string[] },
    apply: (value, text: string) => value.all.push(text),
    read: (value, _: 'all') => value.all,
  }),
);
const LONG_DEADLINE = { deadline: 120_000 };
const SECRET = 'the secret of the day';
const [one, two] = [randomBytes(32), randomBytes(32)];
const cluster = colocated(['a']);
let root: string;
let places = 0;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'synod-encrypted-'));
});
afterAll(() => rm(root, { recursive: true, force: true }));

const place = (): string => join(root, `${places++}`);
const start = (directory: string, keys: KeySource) =>
  startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), encrypted(fileStorage({ directory }), keys), texts);

/** Returns the directory of a node that has written the secret to both its log and its snapshot. */
const written = async (keys: KeySource): Promise<string> => {
  const directory = place();
  const node = await start(directory, keys);
  for (let i = 0; i < 20; i++) await node.of(texts).submit(`${SECRET} ${i}`, LONG_DEADLINE);
  await node.stop();
  return directory;
};

const contents = async (directory: string): Promise<Record<string, string>> =>
  Object.fromEntries(
    await Promise.all((await readdir(directory)).map(async (name) => [name, await readFile(join(directory, name), 'latin1')])),
  );

describe('an encrypted data directory', () => {
  test('contains no plaintext, and survives a restart', async () => {
    const keys = { current: 'one', keys: { one } };
    const directory = await written(keys);
    expect(Object.values(await contents(directory)).join('')).not.toContain('secret');
    const node = await start(directory, keys);
    expect(await node.of(texts).query('all', LONG_DEADLINE)).toHaveLength(20);
    await node.stop();
  });

  test.each([
    ['another key under the same name', { current: 'one', keys: { one: two } }, 'WRONG_KEY'],
    ['only another key', { current: 'two', keys: { two } }, 'UNKNOWN_KEY'],
  ])('is refused by a node with %s, and stays intact', async (_, keys, code) => {
    const directory = await written({ current: 'one', keys: { one } });
    const copy = place();
    await cp(directory, copy, { recursive: true });
    await expect(start(copy, keys)).rejects.toMatchObject({ name: 'StorageError', code });
    const node = await start(copy, { current: 'one', keys: { one } });
    expect(await node.of(texts).query('all', LONG_DEADLINE)).toHaveLength(20);
    await node.stop();
  });

  test('is refused by a node without encryption, and a node with encryption refuses plain data', async () => {
    const directory = await written({ current: 'one', keys: { one } });
    const plain = (path: string) =>
      startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), fileStorage({ directory: path }), texts);
    const refusal = {
      name: 'StorageError',
      code: 'ENCRYPTED',
      message: expect.stringMatching(/encrypted by key one, .*encrypted\(storage, keys\)/),
    };
    await expect(plain(directory)).rejects.toMatchObject(refusal);
    await expect(readData(fileCopy({ directory }), texts)).rejects.toMatchObject(refusal);
    const other = place();
    await (await plain(other)).stop();
    await expect(start(other, { current: 'one', keys: { one } })).rejects.toMatchObject({ code: 'NOT_ENCRYPTED' });
  });

  test('switches to another key while the node runs', async () => {
    let keys = { current: 'one', keys: { one } as Record<string, Uint8Array> };
    const directory = place();
    const node = await start(directory, () => keys);
    await node.of(texts).submit('before', LONG_DEADLINE);
    keys = { current: 'two', keys: { one, two } };
    await node.of(texts).submit('after', LONG_DEADLINE);
    await node.stop();
    await expect(start(directory, { current: 'one', keys: { one } })).rejects.toMatchObject({ code: 'UNKNOWN_KEY' });
    const again = await start(directory, keys);
    expect(await again.of(texts).query('all', LONG_DEADLINE)).toEqual(['before', 'after']);
    await again.stop();
  });

  test('needs only the new key after one start with both', async () => {
    const directory = await written({ current: 'one', keys: { one } });
    await lastValueFrom((await start(directory, { current: 'two', keys: { one, two } })).stop$(), { defaultValue: undefined });
    const keys = { current: 'two', keys: { two } };
    expect((await readData(decryptedCopy(fileCopy({ directory }), keys), texts)).queryOf(texts)('all')).toHaveLength(20);
    await expect(readData(fileCopy({ directory }), texts)).rejects.toMatchObject({ code: 'ENCRYPTED' });
    const node = await start(directory, keys);
    expect(await node.of(texts).submit('after', LONG_DEADLINE)).toBe(21);
    await node.stop();
  });

  test('can be read with decryptedCopy after the node has stopped', async () => {
    const keys = { current: 'one', keys: { one } };
    const data = await readData(decryptedCopy(fileCopy({ directory: await written(keys) }), keys), texts);
    expect(data.queryOf(texts)('all')).toHaveLength(20);
  });
});

describe('an encrypted backup', () => {
  const keys = { current: 'one', keys: { one } };
  const collect = async (bytes: AsyncIterable<Uint8Array>): Promise<Buffer> => {
    const parts: Uint8Array[] = [];
    for await (const part of bytes) parts.push(part);
    return Buffer.concat(parts);
  };

  test('is restored', async () => {
    const node = await start(place(), keys);
    await node.of(texts).submit(SECRET, LONG_DEADLINE);
    const backup = await collect(encryptedStream(node.backup(), keys));
    await node.stop();
    expect(backup.toString('latin1')).not.toContain('secret');
    const copy = backupCopy('backup', () => decryptedStream([backup], keys));
    const directory = place();
    await restoreNode({ self: 'a', name: 'next', cluster }, [copy], encrypted(fileStorage({ directory }), keys), texts);
    const parts = [memoryTransport(new MemoryNetwork()), encrypted(fileStorage({ directory }), keys), texts];
    const restored = await startNode({ self: 'a', name: 'next', cluster }, ...parts);
    expect(await restored.of(texts).query('all', LONG_DEADLINE)).toEqual([SECRET]);
    await restored.stop();
  });
});
