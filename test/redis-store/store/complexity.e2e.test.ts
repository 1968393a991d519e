import { Session } from 'node:inspector/promises';
import { afterAll, expect, test } from 'vitest';

// V8 counts every block of code that it executes, but only in functions that it compiles after this point.
const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
afterAll(() => session.disconnect());

const { STORE_COMMANDS } = await import('../../../packages/redis-store/src/store/commands.js');
const { Databases } = await import('../../../packages/redis-store/src/store/databases.js');
const { Failure } = await import('../../../packages/redis-store/src/store/reply.js');
const { runRequests } = await import('../../../packages/redis-store/src/store/run-requests.js');
const { takeChargedSteps } = await import('../../../packages/redis-store/src/store/work-counter.js');
const { call } = await import('../support/store.js');

/** Matches the store's modules, and the bundles that replace them in e2e tests (`bundled-modules.ts`). */
const STORE_URL = /packages\/redis-store\/|dist\/modules\/redis-store-/;

/** The blocks that the store has executed since the last call. This count does not rely on the store's own accounting. */
const executedBlocks = async (): Promise<number> => {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const functions = result.filter(({ url }) => STORE_URL.test(url)).flatMap((script) => script.functions);
  return functions.flatMap(({ ranges }) => ranges).reduce((sum, { count }) => sum + count, 0);
};

const [SMALL, LARGE] = [100, 100_000];

/** A store in which each key, and the number of keys, has this size. Groups and consumers have a tenth of it. */
const storeOf = (size: number): InstanceType<typeof Databases> => {
  const databases = new Databases();
  const run = (name: string, ...args: readonly (string | number)[]): unknown => runRequests([call(name, ...args)], databases);
  for (let from = 0; from < size; from += SMALL) {
    const members = Array.from({ length: SMALL }, (_, i) => `m${from + i}`);
    const pairs = members.flatMap((member) => [member, '1']);
    run('MSET', ...pairs);
    run('HSET', 'hash', ...pairs);
    run('RPUSH', 'list', ...members);
    run('SADD', 'set', ...members);
    run('ZADD', 'zset', ...members.flatMap((member, i) => [from + i, member]));
  }
  for (let id = 1; id <= size; id++) run('XADD', 'stream', id, 'f', 'v');
  run('COPY', 'stream', 'crowded');
  for (const key of ['stream', 'crowded']) run('XGROUP', 'CREATE', key, 'g', 0);
  run('XREADGROUP', 'GROUP', 'g', 'busy', 'COUNT', size - 10, 'STREAMS', 'stream', '>');
  run('XREADGROUP', 'GROUP', 'g', 'c', 'COUNT', 5, 'STREAMS', 'stream', '>');
  for (let i = 0; i < size / 10; i++) {
    run('XGROUP', 'CREATE', 'crowded', `g${i}`, 0);
    run('XGROUP', 'CREATECONSUMER', 'crowded', 'g', `c${i}`);
  }
  run('SET', 'string', 'x'.repeat(size));
  run('SETBIT', 'bitmap', 8 * 40 * size, 1);
  run('SETRANGE', 'bitmap', 0, 'x');
  run('MSET', 'number', 1, 'short', 'text');
  run('SADD', 'one', 'm1');
  run('ZADD', 'zone', 1, 'm1');
  return databases;
};

const stores = [storeOf(SMALL), storeOf(LARGE)];
// Reset both counts. Each measurement resets them for the next.
takeChargedSteps();
await executedBlocks();

interface Work {
  readonly blocks: number;
  /** The steps that a script would be charged. */
  readonly steps: number;
}

/** Runs the command in the small and in the large store, and rolls it back. */
const workOf = async (line: string): Promise<readonly [small: Work, large: Work]> => {
  const [name, ...args] = line.split(' ');
  const works: Work[] = [];
  for (const databases of stores) {
    const [reply] = databases.runWithUndo((undo) => {
      const replies = runRequests([call(name!, ...args)], databases);
      undo();
      return replies;
    });
    works.push({ steps: takeChargedSteps(), blocks: await executedBlocks() });
    expect(reply, line).not.toBeInstanceOf(Failure);
  }
  return works as [Work, Work];
};

const linesOf = (text: string): readonly string[] => text.trim().split(/\s*[;\n]\s*/);

/** Redis documents these as constant, logarithmic, or linear in what they return or remove. */
const INDEPENDENT_OF_SIZE = linesOf(`
  GET short; SET string v; GETDEL short; MGET m1 m2; MSET m1 a; INCR number; INCRBY number 2; DECR number; DECRBY number 2; INCRBYFLOAT number 0.5
  APPEND short x; APPEND bitmap x; STRLEN bitmap; SETEX m1 9 v; PSETEX m1 9 v; SETNX string v; MSETNX string v; GETSET short v; GETEX short EX 9; DELEX string
  GETRANGE bitmap 5 9; SUBSTR string 5 9; SETRANGE bitmap 7 x; SETBIT bitmap 7 1; GETBIT bitmap 7; BITCOUNT bitmap 5 9; BITPOS bitmap 1 5 9
  BITFIELD bitmap INCRBY u8 7 1; BITFIELD_RO bitmap GET u8 7
  HSET hash f v; HSETNX hash f v; HMSET hash f v; HGET hash m1; HMGET hash m1; HDEL hash m1; HLEN hash; HEXISTS hash m1; HSTRLEN hash m1
  HINCRBY hash m1 1; HINCRBYFLOAT hash m1 1; HSCAN hash 0; HRANDFIELD hash; HRANDFIELD hash 5 WITHVALUES; HRANDFIELD hash -5
  DEL set; UNLINK zset; EXISTS set; TOUCH set; TYPE bitmap; TTL set; PTTL set; EXPIRE bitmap 9; PEXPIRE string 9; EXPIREAT set 9; PEXPIREAT set 9
  EXPIRETIME set; PEXPIRETIME set; PERSIST set; SCAN 0; RANDOMKEY; RENAME set new; RENAMENX bitmap new; COPY stream new; MOVE hash 1
  OBJECT ENCODING set; MEMORY USAGE zset; TIME; DBSIZE; FLUSHALL; FLUSHDB; SWAPDB 0 1; DEBUG DIGEST; SCRIPT EXISTS a
  LPUSH list a; RPUSH list a; LPUSHX list a; RPUSHX list a; LPOP list; RPOP list 5; LLEN list; LRANGE list 50 55; LTRIM list 1 -2; LINDEX list -1; LSET list 0 a
  LREM list 1 m1; LINSERT list BEFORE m1 a; LPOS list none MAXLEN 5; RPOPLPUSH list list; LMOVE list new LEFT LEFT; LMPOP 1 list LEFT
  BLPOP list 0; BRPOP list 0; BRPOPLPUSH list new 0; BLMOVE list new LEFT LEFT 0; BLMPOP 0 1 list LEFT
  SADD set a; SREM set m1; SCARD set; SISMEMBER set m1; SMISMEMBER set m1; SSCAN set 0; SPOP set; SPOP set 5; SRANDMEMBER set; SRANDMEMBER set 5; SRANDMEMBER set -5
  SMOVE set new m1; SINTER set one; SINTERSTORE new set one; SINTERCARD 2 set set LIMIT 5; SDIFF one set; SDIFFSTORE new one set
  ZADD zset 5 a; ZINCRBY zset 50 m1; ZREM zset m1; ZSCORE zset m1; ZMSCORE zset m1; ZCARD zset; ZRANK zset m50; ZREVRANK zset m50; ZCOUNT zset 5 +inf; ZLEXCOUNT zset - +
  ZRANGE zset 50 55; ZREVRANGE zset 50 55; ZRANGEBYSCORE zset 5 +inf LIMIT 0 5; ZREVRANGEBYSCORE zset +inf 5 LIMIT 0 5; ZRANGEBYLEX zset - + LIMIT 0 5
  ZREVRANGEBYLEX zset + - LIMIT 0 5; ZREMRANGEBYRANK zset 5 9; ZREMRANGEBYSCORE zset 5 9; ZREMRANGEBYLEX zset + +; ZPOPMIN zset; ZPOPMAX zset 5; ZSCAN zset 0
  ZRANDMEMBER zset; ZRANDMEMBER zset 5 WITHSCORES; ZRANDMEMBER zset -5; BZPOPMIN zset 0; BZPOPMAX zset 0; ZMPOP 1 zset MIN; BZMPOP 0 1 zset MAX; ZRANGESTORE new zset 5 9
  ZINTER 3 zset set zone; ZINTERSTORE new 2 zset zone; ZINTERCARD 2 zset set LIMIT 5; ZDIFF 2 zone zset; ZDIFFSTORE new 2 zone set
  XADD crowded * f v; XTRIM stream MINID 5; XLEN stream; XDEL stream 50; XRANGE stream 50 + COUNT 5; XREVRANGE stream + - COUNT 5; XREAD COUNT 5 STREAMS stream 50
  XGROUP CREATE crowded new 0; XGROUP DELCONSUMER stream g c; XGROUP DESTROY stream g; XREADGROUP GROUP g c COUNT 5 STREAMS crowded >; XREADGROUP GROUP g c STREAMS stream 0
  XACK stream g 50; XPENDING stream g; XPENDING stream g - + 5 c; XCLAIM stream g c 0 50; XAUTOCLAIM stream g c 0 0 COUNT 5
  XINFO STREAM crowded; XINFO STREAM stream FULL COUNT 5; XINFO GROUPS stream; XSETID crowded 999999`);

/** Redis documents these as linear, or as n log n. */
const LINEAR = linesOf(`
  HGETALL hash; HKEYS hash; HVALS hash; KEYS m*; LRANGE list 0 -1; LPOS list none; LREM list 0 none; LTRIM list 0 0; SORT list ALPHA; SORT_RO zset BY nosort
  SMEMBERS set; SUNION set one; SUNIONSTORE new set one; SDIFF set one one one; ZUNION 2 zset zone; ZUNIONSTORE new 2 zset zone; ZREMRANGEBYSCORE zset 1 +inf
  XRANGE stream - +; XTRIM stream MAXLEN 1; BITCOUNT bitmap; BITOP NOT new string; LCS string short`);

test('every command is measured, except those that run scripts or publish', () => {
  const measured = new Set([...INDEPENDENT_OF_SIZE, ...LINEAR].map((line) => line.split(' ')[0]));
  const missing = [...STORE_COMMANDS.values()].filter(({ name, group }) => !measured.has(name) && group !== 'pubsub');
  expect(missing.map(({ name }) => name)).toEqual(['EVAL', 'EVAL_RO', 'EVALSHA', 'EVALSHA_RO']);
});

test.each(INDEPENDENT_OF_SIZE)('%s takes about the same work with 100,000 elements as with 100', async (line) => {
  const [small, large] = await workOf(line);
  expect(small.blocks).toBeGreaterThan(0);
  // Trees are two to three times as deep.
  expect(large.blocks).toBeLessThan(6 * small.blocks + 500);
  expect(large.steps).toBeLessThan(2 * small.steps + 200);
});

test.each(LINEAR)('%s takes at most n log n, and a script pays for it', async (line) => {
  const [small, large] = await workOf(line);
  expect(large.blocks).toBeGreaterThan(LARGE);
  expect(large.blocks).toBeLessThan((3 * small.blocks * LARGE) / SMALL);
  expect(large.steps).toBeGreaterThan(large.blocks / 50);
});
