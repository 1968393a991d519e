import { describe, expect, test } from 'vitest';
import type { Call } from '../../../packages/redis-store/src/store/request-types.js';
import { commandForFormat, TYPES_FORMAT } from '../support/old-commands.js';
import { call, plain, Replica } from '../support/store.js';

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
  'SORT list BY * ALPHA STORE to',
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

test('a command that was logged in format 7 is exempt from the work limit', () => {
  const newest = call(...wordsOf('SDIFF set [set]…'));
  expect(replica.runAll({ ...newest, command: commandForFormat(newest.command, TYPES_FORMAT) })).toEqual([[]]);
});

const released = (newest: Call): Call => ({ ...newest, command: commandForFormat(newest.command, TYPES_FORMAT) });

describe('many heavy commands', () => {
  // Each copies 4 MiB, which costs half a million steps.
  const heavy = call('COPY', 'text', 'copy', 'REPLACE');
  const times = (count: number, each: Call): Call[] => Array<Call>(count).fill(each);
  const store = new Replica();
  store.run('SET', 'text', 'x'.repeat(4 << 20));

  test('roll back their transaction', () => {
    const { digest } = store;
    const replies = store.runAll({ transaction: [call('RPUSH', 'list', 'a'), ...times(1_000, heavy)] });
    expect(plain(replies)).toEqual([expect.stringMatching(/EXECABORT .* more than 50000000 steps/)]);
    expect(store.digest).toBe(digest);
  });

  test('end a pipeline early, so that the rest gets another log entry', () => {
    expect(store.runAll(...times(12, heavy))).toHaveLength(10);
    expect(store.runAll(...times(12, released(heavy)))).toHaveLength(12);
  });
});

describe('a pattern that takes quadratic time', () => {
  const name = 'a'.repeat(100_000);
  const pattern = `*[${'a'.repeat(50_000)}]b`;
  const store = new Replica();
  store.run('HSET', name, name, 'value');
  store.run('SADD', 'set', name);
  store.run('ZADD', 'sorted', 1, name);

  const commands: readonly [command: string, ...args: string[]][] = [
    ['KEYS'],
    ['SCAN', '0', 'MATCH'],
    ['HSCAN', name, '0', 'MATCH'],
    ['SSCAN', 'set', '0', 'MATCH'],
    ['ZSCAN', 'sorted', '0', 'MATCH'],
  ];

  test.each(commands)('is refused by %s', (command, ...args) =>
    expect(store.run(command, ...args, pattern)).toMatch(/the pattern needs more than/),
  );

  test('keeps its result in old log entries', () => {
    expect(store.runAll(released(call('KEYS', `*[${'a'.repeat(110)}]b`)))).toEqual([[]]);
  });
});

test.each([
  ['HSCAN', 'HSET', 5],
  ['HSCAN', 'HSET', 150],
  ['SSCAN', 'SADD', 5],
  ['SSCAN', 'SADD', 150],
  ['ZSCAN', 'ZADD', 5],
  ['ZSCAN', 'ZADD', 150],
])('pages of %s have at most 1 MiB (%s of %i elements)', (scan, add, count) => {
  const store = new Replica();
  const elements = Array.from({ length: count }, (_, i) => `${i}`.padEnd((2 << 20) / count, 'x'));
  for (const [i, element] of elements.entries()) store.run(add, 'key', ...(add === 'SADD' ? [] : [i]), element);
  const found: string[] = [];
  let cursor = '0';
  do {
    const [next, words] = store.ask(scan, 'key', cursor, 'COUNT', 1_000) as [string, string[]];
    const page = words.filter((word) => word.endsWith('x'));
    expect(page.join('').length).toBeLessThanOrEqual(1 << 20);
    found.push(...page);
    cursor = next;
  } while (cursor !== '0');
  expect(found.sort()).toEqual(elements.sort());
});

test('a long string built by APPEND reads like any other', () => {
  const store = new Replica();
  const parts = Array.from({ length: 40 }, (_, i) => `${i}`.padEnd(1_000, '0'));
  for (const part of parts) store.run('APPEND', 'log', part);
  const text = parts.join('');
  expect([store.run('MGET', 'log'), store.run('GETRANGE', 'log', -1_000, -1)]).toEqual([[text], parts.at(-1)]);
  expect(store.run('INCRBYFLOAT', 'log', 1)).toMatch(/not a valid float/);
  expect([store.run('DELEX', 'log', 'IFEQ', text.slice(1)), store.run('DELEX', 'log', 'IFEQ', text)]).toEqual([0, 1]);
});
