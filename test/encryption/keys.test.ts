import { randomBytes } from 'node:crypto';
import { MemoryStorage, memoryStorage, silentLogger } from '@synod/core';
import { encrypted, type KeySource, type Keys } from '@synod/encryption';
import { expect, test } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/src/encrypted-storage.js';
import { contents, IDENTITY, now, record } from '../storage-file/support.js';

test('invalid keys from a running source are logged once per error, and the last valid keys stay in use', () => {
  const good: Keys = { current: 'one', keys: { one: randomBytes(32) } };
  const logged: string[] = [];
  const kept = new MemoryStorage();
  let given = (): Keys => good;
  const storage = new EncryptedStorage(kept, () => given(), { ...silentLogger, error: (line) => void logged.push(line) });
  now(storage.open(IDENTITY));
  now(storage.append([record('before')]));
  given = () => ({ ...good, current: 'two' });
  now(storage.append([record('with a wrong name')]));
  given = () => {
    throw new Error('the vault is closed');
  };
  for (const text of ['with', 'none']) now(storage.append([record(text)]));
  expect(logged).toEqual([
    expect.stringMatching(/^encryption: cannot reload the keys, and keeps using the current ones: current is "two"/),
    expect.stringContaining('the vault is closed'),
  ]);
  now(storage.close());
  expect(contents(now(new EncryptedStorage(kept, good).open(IDENTITY)))).toEqual(['before', 'with a wrong name', 'with', 'none']);
});

test('a key that overwrites the previous one in the same buffer is used for new records', () => {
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

const one = randomBytes(32);

test.each([
  [undefined],
  [{ current: 'one', keys: null }],
  [{ current: 'one', keys: { one: randomBytes(33) } }],
  [{ current: 'one', keys: { one, two: randomBytes(31) } }],
  [{ current: 'toString', keys: { one } }],
  [{ current: '', keys: { '': one } }],
  [{ current: 'one', keys: { one, clé: one } }],
  [{ current: 'one', keys: { one, ['k'.repeat(65)]: one } }],
  [{ current: 'one', keys: { one: randomBytes(16) } }],
  [{ current: 'two', keys: { one } }],
  [{ current: 'a b', keys: { 'a b': one } }],
])('invalid keys are refused with BAD_KEYS: %#', (keys) => {
  expect(() => encrypted(memoryStorage(), keys as KeySource)).toThrow(expect.objectContaining({ code: 'BAD_KEYS' }));
});

test.each([
  [
    'a string',
    { current: 'one', keys: { one: one.toString('base64') } },
    "key one is a string; it must be 32 random bytes. To decode a string, use Buffer.from(text, 'base64')",
  ],
  ['a ring without current', { keys: { one } }, 'current is undefined. Set it to the name of the key that encrypts new data: one'],
  ['another object', { one }, "the keys are an object with one. Pass { current: 'NAME', keys: { NAME: … } }"],
])('the error for %s in place of the keys explains the problem', (_, keys, message) => {
  expect(() => encrypted(memoryStorage(), keys as never)).toThrow(message);
});

test.each([undefined, memoryStorage])('encrypted refuses %o in place of a storage part', (storage) => {
  expect(() => encrypted(storage as never, { current: 'one', keys: { one } })).toThrow(expect.objectContaining({ code: 'BAD_PART' }));
});
