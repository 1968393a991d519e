import { contactsIn, joinContacts } from '@synod/run/internal/settings';
import { expect, test } from 'vitest';

test.each([
  ['', undefined],
  [' none ', 'none'],
  ['a, b=kv-b:7101,c=[::1]:7103,', ['a', 'b=tcp://kv-b:7101', 'c=tcp://[::1]:7103']],
])('SYNOD_FOUND_WITH=%s becomes the option %j', (SYNOD_FOUND_WITH, option) => {
  expect(contactsIn({ SYNOD_FOUND_WITH }, false).foundWith).toEqual(option);
});

test.each(['kv-b:7101', 'a,,b', 'a,none', 'None', 'false', 'b=kv-b', 'a b'])('SYNOD_FOUND_WITH=%s is refused', (SYNOD_FOUND_WITH) => {
  expect(() => contactsIn({ SYNOD_FOUND_WITH }, false)).toThrow(/^SYNOD_FOUND_WITH: found .* expected either none, or ID/);
});

test('an address has the id that any variable gives it, or else the first label of its host', () => {
  const env = { SYNOD_SEEDS: 'b=one:1,two:2,kv-3.kv.svc:3,10.0.0.4:4', SYNOD_FOUND_WITH: 'c=two:2' };
  const { namesByAddress } = contactsIn(env, false, [{ id: 'a', address: 'tcp://zero:7' }]);
  expect(Object.fromEntries(namesByAddress)).toEqual({
    'tcp://zero:7': 'a',
    'tcp://one:1': 'b',
    'tcp://two:2': 'c',
    'tcp://kv-3.kv.svc:3': 'kv-3',
  });
});

test('a node joins through its seeds after the initial nodes, but not through itself', () => {
  const contacts = contactsIn({ SYNOD_SEEDS: 'kv-b:1,kv-c:1' }, false);
  expect(joinContacts(contacts, ['tcp://kv-a:1'], 'tcp://kv-b:1').join).toEqual(['tcp://kv-a:1', 'tcp://kv-c:1']);
});
