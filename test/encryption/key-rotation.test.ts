import { randomBytes } from 'node:crypto';
import { MemoryStorage } from '@synod/core';
import { expect, test } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/src/encrypted-storage.js';
import { checkpointOf, contents, IDENTITY, now, pieces, record } from '../storage-file/support.js';

const keys = { one: randomBytes(32), two: randomBytes(32), three: randomBytes(32) };
type Name = keyof typeof keys;

/** The checkpoint and the records of each role. */
const ROLES = {
  'g/both': [
    ['first chunk', 'second chunk'],
    ['first', 'second'],
  ],
  'g/checkpoint': [['chunk'], []],
  'g/empty': [[], ['record']],
  'g/records': [undefined, ['record']],
} as const;

const setUp = (plain = new MemoryStorage(), hasSwitchedFormat = () => false) => {
  let runs = 0;
  const run = (current: Name, others: readonly Name[] = [], use?: (storage: EncryptedStorage) => void) => {
    const storage = new EncryptedStorage(plain, {
      current,
      keys: Object.fromEntries([current, ...others].map((name) => [name, keys[name]])),
    });
    const recovered = now(storage.open({ ...IDENTITY, newGeneration: `run ${runs++}`, hasSwitchedFormat }));
    const roles = [...recovered.roles.keys()].map((role) => [role, [checkpointOf(recovered, role), contents(recovered, role)]]);
    use?.(storage);
    now(storage.close());
    return Object.fromEntries(roles);
  };
  run('one', [], (storage) => {
    for (const [role, [chunks]] of Object.entries(ROLES)) if (chunks !== undefined) now(storage.checkpoint(role, 0, pieces(...chunks)));
    now(storage.append(Object.entries(ROLES).flatMap(([role, [, records]]) => records.map((text) => record(text, role)))));
  });
  return run;
};

test('after one start with both keys, no role needs the old one, also in a second rotation', () => {
  const run = setUp();
  expect([run('two', ['one']), run('two')]).toEqual([ROLES, ROLES]);
  run('two', [], (storage) => now(storage.append([record('later', 'g/records')])));
  const extended = { ...ROLES, 'g/records': [undefined, ['record', 'later']] };
  expect([run('two'), run('three', ['two']), run('three')]).toEqual([extended, extended, extended]);
});

test('an unsynced record gets the new key too', () => {
  const run = setUp();
  run('one', [], (storage) => expect(storage.keepUnsynced(record('unsynced', 'g/records'))).toBe(true));
  run('two', ['one']);
  expect(run('two')['g/records']).toEqual([undefined, ['record', 'unsynced', 'unsynced']]);
});

test('data from before the upgrade stays as it is, until the node has written in log format 11', () => {
  const plain = new MemoryStorage();
  now(plain.open({ ...IDENTITY, newGeneration: 'earlier' }));
  now(plain.close());
  let hasSwitched = false;
  const run = setUp(plain, () => hasSwitched);
  expect([run('two', ['one']), run('one')]).toEqual([ROLES, ROLES]);
  hasSwitched = true;
  run('one', [], (storage) => now(storage.checkpoint('g/checkpoint', 0, pieces('chunk'))));
  hasSwitched = false;
  expect([run('two', ['one']), run('two')]).toEqual([ROLES, ROLES]);
});
