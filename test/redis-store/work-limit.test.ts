import { expect, test } from 'vitest';
import { commandForFormat } from '../../packages/redis-store/src/store/commands.js';
import { TYPES_FORMAT } from '../../packages/redis-store/src/store/format.js';
import { call, Replica } from './support/store.js';

const REFUSAL = /would visit more than .* nothing happened/;

const members = Array.from({ length: 5_000 }, (_, i) => `m${i}`);

const replica = new Replica();
replica.run('SADD', 'set', ...members);
replica.run('SADD', 'part', ...members.slice(0, 4_000));
replica.run('ZADD', 'sorted', ...members.flatMap((member) => [1, member]));
replica.run('SADD', 'long', 'x'.repeat(1 << 20));
replica.run('SET', 'value', 'x'.repeat(1 << 20));
replica.run('RPUSH', 'list', ...Array<string>(2_000).fill('value'));
replica.run('SET', 'to', 'untouched');

/** `…` repeats the part in brackets 3,000 times. */
const wordsOf = (line: string): [string, ...string[]] =>
  line.replace(/\[(.*)\]…/, (_, part: string) => Array<string>(3_000).fill(part).join(' ')).split(' ') as [string, ...string[]];

test.each([
  'SUNION [set]…',
  'SUNIONSTORE to [long]…',
  'SINTERSTORE to [set]…',
  'SINTERCARD 3000 [set]…',
  'SDIFFSTORE to set [set]…',
  'SDIFFSTORE to set [part]…',
  'ZUNIONSTORE to 3000 [sorted]…',
  'ZUNION 3000 [long]…',
  'ZINTERSTORE to 3000 [sorted]…',
  'ZINTERCARD 3000 [set]…',
  'ZDIFFSTORE to 3001 sorted [set]…',
  'ZDIFFSTORE to 3001 sorted [part]…',
  'SORT set BY nosort [GET #]… STORE to',
  'SORT list BY nosort GET * STORE to',
  'BITOP OR to [value]…',
  'EVAL return(redis.call(unpack(ARGV))) 0 SUNIONSTORE to [set]…',
])('%s is refused, and changes nothing', (line) => {
  const { digest } = replica;
  expect(replica.run(...wordsOf(line))).toMatch(REFUSAL);
  expect(replica.digest).toBe(digest);
});

test('large keys do not count if the command does not visit their elements', () => {
  expect(replica.run(...wordsOf('SINTER absent [set]…'))).toEqual([]);
  expect(replica.run(...wordsOf('ZDIFF 3001 absent [sorted]…'))).toEqual([]);
  expect(replica.run(...wordsOf('SORT_RO set ALPHA LIMIT 0 1 [GET #]…'))).toHaveLength(3_000);
});

test('old log entries have no limit', () => {
  const newest = call(...wordsOf('SDIFF set [set]…'));
  expect(replica.runAll({ ...newest, command: commandForFormat(newest.command, TYPES_FORMAT)! })).toEqual([[]]);
});
