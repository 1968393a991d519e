import { expect, test } from 'vitest';
import { Replica } from '../../support/store.js';

const withLargeMember = (): Replica => {
  const replica = new Replica();
  replica.run('ZADD', 'z', '1', 'x'.repeat(4 << 20));
  return replica;
};

test.each(['BZPOPMIN', 'BZPOPMAX'])('%s refuses a member that is too large for a reply, and keeps it', (command) => {
  const replica = withLargeMember();
  expect(replica.run(command, 'z', '0')).toMatch('ERR reply too large');
  expect(replica.ask('ZCARD', 'z')).toBe(1);
});

test.each(['call', 'pcall'])('a script that pops such a member with redis.%s is rolled back, as in earlier releases', (call) => {
  const replica = withLargeMember();
  const reply = replica.run('EVAL', `redis.call('SET', 'k', 'v') return redis.${call}('BZPOPMIN', 'z', '0')`, '0');
  expect(reply).toMatch('that a script has; nothing happened');
  expect([replica.ask('GET', 'k'), replica.ask('ZCARD', 'z')]).toEqual([null, 1]);
});
