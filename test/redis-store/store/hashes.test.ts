import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { randomSample } from '../../../packages/redis-store/src/store/random-sample.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { RawClient } from '../support/raw-client.js';
import { startServer } from '../support/server.js';
import { Replica } from '../support/store.js';

const copyOf = (replica: Replica): Replica => {
  const copy = new Replica();
  copy.time = replica.time;
  copy.machine.restore(Array.from(replica.machine.snapshot(), (piece) => Uint8Array.from(piece)));
  return copy;
};

test('fields are set, read, counted and deleted; deleting the last field deletes the hash', () => {
  const replica = new Replica();
  const run = (line: string): unknown => replica.run(...(line.split(' ') as [string, ...string[]]));
  expect(['HSET h a 1 b 2', 'HSET h a 3 c 4', 'HSETNX h a 5', 'HSETNX h d 6', 'HMSET h b 7'].map(run)).toEqual([2, 1, 0, 1, 'OK']);
  expect(run('HGETALL h')).toEqual(['a', '3', 'b', '7', 'c', '4', 'd', '6']);
  expect([run('HKEYS h'), run('HVALS h'), run('HMGET h a none')]).toEqual([
    ['a', 'b', 'c', 'd'],
    ['3', '7', '4', '6'],
    ['3', null],
  ]);
  expect(['HGET h a', 'HLEN h', 'HEXISTS h a', 'HSTRLEN h a', 'TYPE h', 'OBJECT ENCODING h'].map(run)).toEqual([
    ...['3', 4, 1, 1, 'hash', 'listpack'],
  ]);
  expect(['HINCRBY h a 4', 'HINCRBYFLOAT h a 0.5', 'HINCRBY h a 1'].map(run)).toEqual([
    7,
    '7.5',
    '(error) ERR hash value is not an integer',
  ]);
  expect(['EXPIRE h 100', 'RENAME h i', 'TTL i', 'COPY i j', 'HDEL i a b c d none', 'EXISTS i', 'HGET j a'].map(run)).toEqual([
    ...[1, 'OK', 100, 1, 4, 0, '7.5'],
  ]);
  expect(['HSET h a', 'HSET h a 1 b'].map((line) => () => run(line)).map((attempt) => expect(attempt).toThrow('arguments'))).toHaveLength(
    2,
  );
});

test('a command for another type is refused and changes nothing; SET and DEL accept any type', () => {
  const replica = new Replica();
  replica.run('HSET', 'h', 'f', 'v');
  replica.run('SET', 's', 'v');
  const { digest } = replica;
  const wrong = /^\(error\) WRONGTYPE Operation against a key holding the wrong kind of value$/;
  for (const [name, ...args] of [
    ['GET'],
    ['INCR'],
    ['APPEND', 'x'],
    ['GETDEL'],
    ['GETSET', 'x'],
    ['SETRANGE', 0, 'x'],
    ['GETEX', 'EX', 9],
  ] as const)
    expect(replica.run(name, 'h', ...args)).toMatch(wrong);
  for (const [name, ...args] of [['HGET', 'f'], ['HSET', 'f', 'v'], ['HDEL', 'f'], ['HGETALL'], ['HSCAN', 0]] as const)
    expect(replica.run(name, 's', ...args)).toMatch(wrong);
  expect(replica.run('SET', 'h', 'x', 'GET')).toMatch(wrong);
  expect(replica.run('MGET', 'h', 's')).toEqual([null, 'v']);
  expect(replica.digest).toBe(digest);
  expect([replica.run('SET', 'h', 'x'), replica.run('GET', 'h')]).toEqual(['OK', 'x']);
});

test('HSCAN pages through a large hash and finds each field once; HRANDFIELD picks any', () => {
  const replica = new Replica();
  const names = Array.from({ length: 500 }, (_, i) => `field${i}`);
  replica.run('HSET', 'h', ...names.flatMap((name) => [name, 'v']));
  const found: string[] = [];
  for (let cursor = '0'; ;) {
    const [next, page] = replica.ask('HSCAN', 'h', cursor, 'COUNT', 7, 'NOVALUES') as [string, string[]];
    found.push(...page);
    cursor = next;
    if (cursor === '0') break;
  }
  expect(found.toSorted()).toEqual(names.toSorted());
  expect(new Set(replica.ask('HRANDFIELD', 'h', 600) as string[]).size).toBe(500);
  expect(replica.ask('HRANDFIELD', 'h', -600)).toHaveLength(600);
});

test('sampling without replacement picks the same items as removing them from a list', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(), { maxLength: 40 }), (numbers) => {
      const left = numbers.map((_, i) => i);
      const randoms = numbers.slice();
      const drawn = randomSample({ size: left.length, at: (rank) => rank }, left.length, { nextRandom: () => randoms.shift()! });
      expect(drawn).toEqual(numbers.map((number) => left.splice(number % left.length, 1)[0]));
    }),
    { seed: FIRST_SEED },
  );
});

const name = fc.integer({ min: 0, max: 150 }).map((n) => `f${n}`);
const write: fc.Arbitrary<readonly [string, ...string[]]> = fc.oneof(
  fc.tuple(fc.constant('HSET'), fc.constantFrom('g', 'h'), name, name),
  fc.tuple(fc.constant('HDEL'), fc.constantFrom('g', 'h'), name),
  fc.constantFrom<[string, ...string[]]>(['COPY', 'g', 'h', 'REPLACE'], ['RENAME', 'h', 'g'], ['COPY', 'h', 'g', 'DB', '1']),
);
const writes = fc.array(write, { maxLength: 300 });
const many = Array.from({ length: 66 }, (_, i) => [`f${i}`, 'x']).flat();

test('a snapshot preserves hashes, and the restored replica keeps the same field order', async () => {
  await fc.assert(
    fc.property(writes, writes, (before, after) => {
      const replica = new Replica();
      for (const key of ['g', 'h']) replica.run('HSET', key, ...many);
      for (const words of before) replica.run(...words);
      const { digest } = replica;
      const all = (of: Replica): unknown[] => ['g', 'h'].map((key) => of.run('HGETALL', key));
      const contents = all(replica);
      const pieces = replica.machine.snapshot();
      for (const words of after) replica.run(...words);
      const copy = new Replica();
      copy.machine.restore(pieces);
      expect([copy.digest, all(copy)]).toEqual([digest, contents]);
      for (const words of after) copy.run(...words);
      expect([copy.digest, all(copy)]).toEqual([replica.digest, all(replica)]);
    }),
    { seed: FIRST_SEED, numRuns: byTier(100, 400) },
  );
});

test('a script that is rolled back leaves hashes unchanged', () => {
  const replica = new Replica();
  replica.run('HSET', 'h', 'a', 1);
  replica.run('HSET', 'big', ...many);
  const { digest } = replica;
  const script = `redis.call('HSET', 'h', 'a', 2) redis.call('HSET', 'h', 'b', 2) redis.call('RENAME', 'h', 'i') redis.call('HDEL', 'i', 'a')
    redis.call('HSET', 'big', 'f1', 'y') redis.call('COPY', 'big', 'h') redis.call('HDEL', 'h', 'f1') while true do end`;
  expect(replica.run('EVAL', script, 0)).toMatch('nothing happened');
  expect([replica.digest, replica.run('HGETALL', 'h'), replica.run('HGET', 'big', 'f1')]).toEqual([digest, ['a', '1'], 'x']);
  expect(copyOf(replica).digest).toBe(digest);
});

test('HGETALL returns a map to RESP3 clients, also within MULTI', async () => {
  const client = await RawClient.to(await startServer());
  client.send('HSET h a 1\r\nHGETALL h\r\n');
  await client.expect(':1\r\n*2\r\n$1\r\na\r\n$1\r\n1\r\n');
  client.send('HELLO 3\r\nSET end x\r\n');
  await client.pass('+OK\r\n');
  client.send('HGETALL h\r\nMULTI\r\nHGETALL h\r\nHGETALL end\r\nEXEC\r\n');
  await client.expect('%1\r\n$1\r\na\r\n$1\r\n1\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n%1\r\n$1\r\na\r\n$1\r\n1\r\n-WRONGTYPE');
});

test('the fields of a large hash are returned if they fit in a reply, with the same outcome on all replicas', () => {
  const replica = new Replica();
  const value = 'x'.repeat(1 << 20);
  for (const name of 'abcde') replica.run('HSET', 'h', name, value);
  expect(replica.ask('HKEYS', 'h')).toEqual([...'abcde']);
  for (const command of ['HVALS', 'HGETALL']) expect(replica.ask(command, 'h')).toMatch('ERR reply too large');
  expect(replica.run('HKEYS', 'h')).toMatch('ERR reply too large');
});
