import { describe, expect, test } from 'vitest';
import { markedAsMemoryFull } from '../../../../packages/redis-store/src/store/memory/noeviction.js';
import { memoryLimitCall } from '../../../../packages/redis-store/src/store/peer-message.js';
import { readSnapshot } from '../../../../packages/redis-store/src/store/snapshot.js';
import { databasesOf } from '../../memory/databases-of.js';
import { randomCommand, setupCommands } from '../../support/random-commands.js';
import { call, plain, Replica } from '../../support/store.js';

const LIMIT_BYTES = 520_000;
const TOO_LARGE = expect.stringMatching(/^\(error\) OOM the request needs more memory/);
const FULL = "(error) OOM command not allowed when used memory > 'maxmemory'.";

const record = (replica: Replica, node: string, bytes: number, members = ['a', 'b', 'c']): void =>
  void replica.runAll(memoryLimitCall(node, { totalBytes: bytes, heapBytes: bytes }, members));

/** Returns a replica with a list, a set and a sorted set of 1,000 elements, which together fill most of the limit. */
const filled = (limitBytes: number | null = LIMIT_BYTES): Replica => {
  const replica = new Replica();
  const members = Array.from({ length: 1000 }, (_, i) => `member:${i}`);
  replica.run('RPUSH', 'list', ...members);
  replica.run('SADD', 'set', ...members);
  replica.run('ZADD', 'zset', ...members.flatMap((member, i) => [i, member]));
  replica.run('SET', 'text', 'x'.repeat(10_000));
  if (limitBytes !== null) record(replica, 'a', limitBytes);
  return replica;
};

const restored = (replica: Replica): Replica => {
  const copy = new Replica(replica.index);
  copy.time = replica.time;
  copy.machine.restore(replica.machine.snapshot());
  return copy;
};

const dataSizeOf = (replica: Replica) => databasesOf(replica).dataSize;

const OVERSIZED: readonly (readonly [string, ...(string | number)[]])[] = [
  ['ZUNIONSTORE', 'to', 1, 'zset'],
  ['ZINTERSTORE', 'to', 2, 'zset', 'set'],
  ['ZDIFFSTORE', 'to', 1, 'zset'],
  ['ZRANGESTORE', 'to', 'zset', 0, -1],
  ['ZUNION', 1, 'zset'],
  ['SUNIONSTORE', 'to', 'set'],
  ['SINTERSTORE', 'to', 'set'],
  ['SDIFFSTORE', 'to', 'set'],
  ['COPY', 'set', 'to'],
  ['SORT', 'list', 'BY', 'nosort', 'GET', '#', 'GET', '#', 'GET', '#', 'STORE', 'to'],
  ['EVAL', "for i = 1, 1000 do redis.call('SADD', 'to', i) end", 0],
  ['EVAL', "for i = 1, 100 do redis.pcall('SETRANGE', 'to' .. i, 20000, 'x') end", 0],
  ['EVAL', "for i = 1, 100 do pcall(redis.call, 'COPY', 'text', 'to' .. i) end return string.format('%5s', 1)", 0],
  // The data never grows, but the undo log keeps every version.
  ['EVAL', "for i = 1, 100 do redis.call('COPY', 'text', 'to') redis.call('DEL', 'to') end", 0],
  ['EVAL', "for i = 1, 1000 do redis.call('LSET', 'list', 0, 'x') end", 0],
  ['EVAL', "for i = 1, 100 do redis.call('EXPIRE', 'text', 1000 + i) end", 0],
];

describe.each(OVERSIZED.map((words) => [words.join(' '), words] as const))('%s', (_, words) => {
  test('is rolled back if it does not fit', () => {
    const replica = filled();
    const [digest, size] = [replica.digest, dataSizeOf(replica)];
    expect(replica.run(...words)).toEqual(TOO_LARGE);
    expect([replica.digest, dataSizeOf(replica)]).toEqual([digest, size]);
  });

  test('runs in a log that records no limit', () => {
    expect(String(filled(null).run(...words))).not.toMatch(/^\(error\)/);
  });
});

test('a transaction whose commands fit only separately is rolled back as a whole', () => {
  const replica = filled(750_000);
  const copies = [1, 2, 3].map((week) => call('ZUNIONSTORE', `week:${week}`, 1, 'zset'));
  expect(plain(replica.runAll({ transaction: [call('DEL', 'text'), ...copies] }))).toEqual([
    expect.stringMatching(/^\(error\) EXECABORT .*OOM/),
  ]);
  expect(replica.run('EXISTS', 'text', 'week:1')).toBe(1);
  expect(replica.runAll(copies[0]!)).toEqual([1000]);
});

test('the smallest limit applies until its node is no longer a member, also after a restore', () => {
  const replica = filled(100 * LIMIT_BYTES);
  record(replica, 'b', LIMIT_BYTES);
  const copy = restored(replica);
  expect(copy.run('COPY', 'set', 'to')).toEqual(TOO_LARGE);
  record(copy, 'a', 100 * LIMIT_BYTES, ['a', 'c']);
  expect(copy.run('COPY', 'set', 'to')).toBe(1);
});

test('a small heap limits collections, but not short strings', () => {
  const replica = new Replica();
  replica.runAll(memoryLimitCall('a', { totalBytes: 10 * LIMIT_BYTES, heapBytes: LIMIT_BYTES }, ['a']));
  const value = 'x'.repeat(10_000);
  for (let i = 0; i < 100; i++) expect(replica.run('SET', i, value)).toBe('OK');
  expect(Array.from({ length: 100 }, () => replica.run('RPUSH', 'list', value)).indexOf(FULL)).toBe(52);
});

describe('with more data than the limit', () => {
  test('writes that were admitted together stop at the limit', () => {
    const replies = plain(filled().runAll(...[1, 2, 3].map((key) => call('SETRANGE', key, 99_999, 'x'))));
    expect(replies).toEqual([100_000, FULL, FULL]);
  });

  test('data can be removed and renamed, however far it exceeds the limit', () => {
    const replica = filled(LIMIT_BYTES / 4);
    const script =
      "redis.call('RENAME', 'set', 'old') for i = 1, 10 do redis.call('LPOP', 'list', 100) end return redis.call('SET', 'k', 1)";
    expect(replica.run('EVAL', script, 0)).toBe('OK');
    expect(replica.run('ZREMRANGEBYRANK', 'zset', 0, -1)).toBe(1000);
  });

  test('scripts that delete first cannot grow the data for ever', () => {
    const replica = filled();
    const script = "redis.call('DEL', 'none') return redis.call('RPUSH', 'list', string.rep('x', 5000))";
    const replies = Array.from({ length: 100 }, () => replica.run('EVAL', script, 0));
    expect(replies.at(-1)).toEqual(TOO_LARGE);
    expect(dataSizeOf(replica).totalBytes).toBeGreaterThan(LIMIT_BYTES);
    expect(dataSizeOf(replica).totalBytes).toBeLessThan(1.125 * LIMIT_BYTES);
  });
});

test('the mark of a full node applies only to the scripts of its batch', () => {
  const replica = new Replica();
  const script = call('EVAL', "return redis.call('SET', 'k', 1)", 0);
  expect(plain(replica.runAll(...markedAsMemoryFull([script])))).toEqual([null, expect.stringContaining(FULL)]);
  expect(plain(replica.runAll(script))).toEqual(['OK']);
});

test('the size of the data depends only on its contents', () => {
  const random = setupCommands(1);
  const replica = new Replica();
  for (let round = 0; round < 10; round++) {
    for (let i = 0; i < 200; i++) replica.run(...randomCommand(random));
    replica.run('SET', `long${round % 3}`, 'x'.repeat(20_000 * round));
    replica.run('APPEND', `long${round % 2}`, 'x');
    expect(dataSizeOf(replica)).toEqual(readSnapshot(replica.machine.snapshot()).dataSize);
  }
  replica.run('FLUSHALL');
  expect(dataSizeOf(replica)).toEqual({ totalBytes: 0, heapBytes: 0 });
});
