import { randomBytes } from 'node:crypto';
import { MemoryStorage, silentLogger } from '@synod/core';
import { EncryptedStorage, type Keys } from '@synod/encryption';
import { expect, test } from 'vitest';
import { contents, IDENTITY, now, record } from '../storage-file/support.js';

test('keys that cannot be used while a node runs are told once, and the last ones go on', () => {
  const good: Keys = { current: 'one', keys: { one: randomBytes(32) } };
  const told: string[] = [];
  const kept = new MemoryStorage();
  let given = (): Keys => good;
  const storage = new EncryptedStorage(kept, () => given(), { ...silentLogger, error: (line) => void told.push(line) });
  now(storage.open(IDENTITY));
  now(storage.append([record('before')]));
  given = () => ({ ...good, current: 'two' });
  now(storage.append([record('with a wrong name')]));
  given = () => {
    throw new Error('the vault is closed');
  };
  for (const text of ['with', 'none']) now(storage.append([record(text)]));
  expect(told).toEqual([
    expect.stringMatching(/^encryption: cannot reload the keys, and keeps using the current ones: current is "two"/),
    expect.stringContaining('the vault is closed'),
  ]);
  now(storage.close());
  expect(contents(now(new EncryptedStorage(kept, good).open(IDENTITY)))).toEqual(['before', 'with a wrong name', 'with', 'none']);
});

test('a key that is written over the last one in the same buffer is the one that encrypts', () => {
  const key = randomBytes(32);
  const keys: Record<string, Uint8Array> = { one: key };
  let current = 'one';
  const kept = new MemoryStorage();
  const storage = new EncryptedStorage(kept, () => ({ current, keys }));
  now(storage.open(IDENTITY));
  now(storage.append([record('by the first')]));
  Object.assign(keys, { one: Buffer.from(key), two: key });
  key.set(randomBytes(32));
  current = 'two';
  now(storage.append([record('by the second')]));
  now(storage.close());
  expect(contents(now(new EncryptedStorage(kept, { current, keys }).open(IDENTITY)))).toEqual(['by the first', 'by the second']);
});
