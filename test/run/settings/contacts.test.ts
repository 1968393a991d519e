import { contactsIn, joinContacts } from '@synod/run/internal/settings';
import { expect, test } from 'vitest';

test('an address has the id that any variable gives it, or else the first label of its host', () => {
  const env = { SYNOD_SEEDS: 'b=one:1,two:2,kv-3.kv.svc:3,10.0.0.4:4' };
  const { namesByAddress } = contactsIn(env, false, [{ id: 'a', address: 'tcp://zero:7' }]);
  expect(Object.fromEntries(namesByAddress)).toEqual({
    'tcp://zero:7': 'a',
    'tcp://one:1': 'b',
    'tcp://two:2': 'two',
    'tcp://kv-3.kv.svc:3': 'kv-3',
  });
});

test('a node joins through its seeds after the initial nodes, but not through itself', () => {
  const contacts = contactsIn({ SYNOD_SEEDS: 'kv-b:1,kv-c:1' }, false);
  expect(joinContacts(contacts, ['tcp://kv-a:1'], 'tcp://kv-b:1').join).toEqual(['tcp://kv-a:1', 'tcp://kv-c:1']);
});
