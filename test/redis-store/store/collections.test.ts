import { expect, test } from 'vitest';
import { Replica } from '../support/store.js';

/** One key of each type, too large for the compact representation. */
const filled = (): Replica => {
  const replica = new Replica();
  for (let i = 0; i < 300; i++) {
    replica.run('RPUSH', 'list', `item ${i}`);
    replica.run('SADD', 'set', `member ${i}`);
    replica.run('ZADD', 'zset', i / 7, `member ${i}`);
    replica.run('XADD', 'stream', `${i + 1}-1`, 'name', `value ${i}`);
  }
  replica.run('XDEL', 'stream', '300-1');
  replica.run('EXPIRE', 'set', 100);
  return replica;
};

const TYPES = ['list', 'set', 'zset', 'stream'];

test('a snapshot contains all types, and no later write', () => {
  const replica = filled();
  const digest = replica.digest;
  const pieces = replica.machine.snapshot();
  replica.run('LPOP', 'list');
  replica.run('SREM', 'set', 'member 7');
  replica.run('ZADD', 'zset', 9, 'member 1');
  replica.run('XTRIM', 'stream', 'MAXLEN', 1);
  expect(replica.digest).not.toBe(digest);
  const copy = new Replica();
  copy.machine.restore(Array.from(pieces, (piece) => Uint8Array.from(piece)));
  copy.time = replica.time;
  expect(copy.digest).toBe(digest);
  expect(TYPES.map((key) => copy.run('TYPE', key))).toEqual(TYPES);
  expect([copy.run('LLEN', 'list'), copy.run('SCARD', 'set'), copy.run('ZSCORE', 'zset', 'member 7'), copy.run('TTL', 'set')]).toEqual([
    ...[300, 300, '1', 100],
  ]);
  // The last entry of the stream is deleted, and its id is not reused.
  expect(copy.run('XADD', 'stream', '300-1', 'name', 'value')).toMatch('equal or smaller');
});

test('a copy of a key is independent of the original', () => {
  const replica = filled();
  for (const key of TYPES) replica.run('COPY', key, `${key} too`);
  const before = replica.run('LRANGE', 'list too', 0, -1);
  replica.run('LPUSH', 'list', 'new');
  replica.run('ZPOPMIN', 'zset');
  expect([replica.run('LRANGE', 'list too', 0, -1), replica.run('ZCARD', 'zset too')]).toEqual([before, 300]);
});

test('a script that exceeds its step limit rolls back its changes to collections', () => {
  const replica = filled();
  const digest = replica.digest;
  const script =
    "redis.call('LPUSH', 'list', 1) redis.call('ZADD', 'zset', 1, 'x') redis.call('SADD', 'set', 1) redis.call('XADD', 'stream', '*', 'a', 'b') while true do end";
  expect(replica.run('EVAL', script, 0)).toMatch('nothing happened');
  expect(replica.digest).toBe(digest);
});

test('SSCAN and ZSCAN return all members, page by page', () => {
  const replica = filled();
  for (const [command, key, step] of [['SSCAN', 'set', 1] as const, ['ZSCAN', 'zset', 2] as const]) {
    const found: string[] = [];
    for (let cursor = '0'; ;) {
      const [next, page] = replica.ask(command, key, cursor, 'COUNT', 20) as [string, string[]];
      found.push(...page.filter((_, i) => i % step === 0));
      cursor = next;
      if (cursor === '0') break;
    }
    expect(found.sort()).toEqual(Array.from({ length: 300 }, (_, i) => `member ${i}`).sort());
  }
});

test('scripts pack and unpack values with cmsgpack', () => {
  const replica = new Replica();
  const same = "local t = cmsgpack.unpack(cmsgpack.pack({1, -1, 300, -70000, 2^40, 1.5, 'text', true, {a = {2}}})) return cjson.encode(t)";
  expect(replica.run('EVAL', same, 0)).toBe('[1,-1,300,-70000,1099511627776,1.5,"text",true,{"a":[2]}]');
  const bytes = Buffer.from([0x93, 0xa1, 0x61, 0xc0, 0xcd, 0x01, 0x00]).toString('latin1');
  expect(replica.run('EVAL', 'local t = cmsgpack.unpack(ARGV[1]) return {t[1], t[2] == nil, t[3]}', 0, bytes)).toEqual(['a', 1, 256]);
  expect(replica.run('EVAL', 'return cmsgpack.unpack(ARGV[1])', 0, '\x95\x01')).toMatch('Missing bytes in input');
  expect(replica.run('EVAL', 'return {cmsgpack.unpack_one(cmsgpack.pack(7, 8))}', 0)).toEqual([1, 7]);
});
