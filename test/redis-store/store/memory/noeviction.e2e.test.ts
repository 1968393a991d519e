import { readFileSync } from 'node:fs';
import { Queue } from 'bullmq';
import type { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { STORE_COMMANDS } from '../../../../packages/redis-store/src/store/commands.js';
import { isGrowing } from '../../../../packages/redis-store/src/store/memory/noeviction.js';
import { clientOf, infoOf, launchStore, send } from '../../memory/launched-store.js';
import { EVENTUALLY } from '../../support/cluster.js';
import { ReferenceRedis } from '../../support/reference-redis.js';

const MAXMEMORY = 96 << 20;

const commandsIn = (text: string): string[][] => text.split(/[;\n]/).flatMap((line) => (line.trim() ? [line.trim().split(' ')] : []));

const SETUP = commandsIn(`
  RPUSH list a b c d e f g h; SADD set a b c; ZADD zset 1 a 2 b 3 c 4 d 5 e; HSET hash a 1 b 2; MSET text 1 other 2 third 3 fourth 4
  XADD stream 1-1 f 1; XADD stream 2-1 f 2; XADD stream 3-1 f 3; XGROUP CREATE stream group 0`);

const script = (source: string): string[] => ['EVAL', source, '0'];

const WHILE_FULL = [
  ...commandsIn(`
    SET k v; INCR text; APPEND text x; RPUSH list x; LMOVE list to LEFT LEFT; BLMOVE none to LEFT LEFT 0; SADD set x; ZADD zset 9 x
    HSET hash c 3; XADD stream * f 4; XGROUP CREATE stream other 0; ZUNIONSTORE to 1 zset; COPY text to; SORT list ALPHA; SETBIT k 1 1
    LPOP list; BRPOP list 1; LTRIM list 1 -1; LREM list 1 e; SREM set a; SMOVE set to b; ZPOPMIN zset; BZPOPMAX zset 1; ZREM zset b
    ZREMRANGEBYRANK zset 0 0; HDEL hash a; XREADGROUP GROUP group c COUNT 1 STREAMS stream >; XACK stream group 1-1; XDEL stream 1-1
    XTRIM stream MAXLEN 1; EXPIRE text 1000; PERSIST text; TTL text; GETEX text EX 1000; GETDEL other; RENAME third renamed; DEL renamed
    GET text; LRANGE list 0 -1; ZUNION 1 zset; SORT_RO list ALPHA; PUBLISH news x; WATCH text; UNWATCH; MULTI; SET k v; EXEC`),
  ['SCRIPT', 'LOAD', 'return 1'],
  script("return redis.call('GET', 'text')"),
  script("return redis.call('DEL', 'fourth')"),
  script("redis.call('GET', 'text') return redis.call('SET', 'k', 'v')"),
  script("return redis.pcall('SET', 'k', 'v')"),
  script("redis.call('DEL', 'none') return redis.call('SET', 'after', 'v')"),
  script("#!lua\nreturn redis.call('DEL', 'after')"),
  script("#!lua flags=no-writes\nreturn redis.call('GET', 'after')"),
  script("#!lua flags=allow-oom\nreturn redis.call('SET', 'allowed', 'v')"),
];

const referenceRedis = async (): Promise<Redis> => {
  const reference = await ReferenceRedis.start();
  onTestFinished(() => reference.stop());
  return clientOf(Number(/tcp_port:(\d+)/.exec(String(await reference.send('INFO', 'server')))![1]));
};

const repliesOf = async (redis: Redis, commands: readonly string[][]): Promise<unknown[]> => {
  const replies: unknown[] = [];
  for (const words of commands) replies.push([words.join(' '), await send(redis, words)]);
  return replies;
};

/** Fills a store beyond its limit, so that it stays full while its log is truncated. Scripts that delete first may do that. */
const fill = async (redis: Redis): Promise<void> => {
  const grow = "redis.call('DEL', 'none') redis.call('SET', 'filler:' .. ARGV[1], string.rep('x', 2000000))";
  for (let i = 0; (await infoOf(redis)).used_memory_dataset! < MAXMEMORY; i++) await redis.eval(grow, 0, i);
};

test('the store counts as growing the commands that redis-server flags as denyoom', async () => {
  const redis = await referenceRedis();
  const names = [...STORE_COMMANDS.keys(), 'XGROUP|CREATE', 'XGROUP|CREATECONSUMER', 'XGROUP|SETID', 'XGROUP|DELCONSUMER'];
  const infos = (await redis.call('COMMAND', 'INFO', ...names)) as ([string, number, string[]] | null)[];
  const growing = names.filter((name) => {
    const [command, subcommand = ''] = name.split('|');
    return isGrowing(STORE_COMMANDS.get(command!)!, [subcommand]);
  });
  expect(growing).toEqual(names.filter((_, i) => infos[i]?.[2].includes('denyoom')));
});

test('a full store answers as redis-server does with noeviction, until data is deleted', async () => {
  const [cluster, reference] = await Promise.all([launchStore(['a'], MAXMEMORY), referenceRedis()]);
  const store = clientOf(cluster.clientPort('a'));
  expect(await store.config('GET', 'maxmemory')).toEqual(['maxmemory', String(MAXMEMORY)]);
  expect(await repliesOf(store, SETUP)).toEqual(await repliesOf(reference, SETUP));
  await Promise.all([fill(store), reference.config('SET', 'maxmemory', '1')]);
  expect(await repliesOf(store, WHILE_FULL)).toEqual(await repliesOf(reference, WHILE_FULL));

  // With the options that the manual recommends, BullMQ resends a command after UNAVAILABLE for ever.
  const reconnectOnError = ({ message }: Error) => /^(UNAVAILABLE|TIMEOUT)/.test(message) && (2 as const);
  const queue = new Queue('mails', { connection: { ...cluster.clientAddress('a'), maxRetriesPerRequest: null, reconnectOnError } });
  onTestFinished(() => queue.close());
  await expect(queue.on('error', () => {}).add('mail', {})).rejects.toThrow(/OOM command not allowed/);

  await store.del(await store.keys('filler:*'));
  await vi.waitFor(() => queue.add('mail', {}), EVENTUALLY);
});

test.runIf(process.platform === 'linux')('the launcher sizes the heap, forwards a stop, and ends as its node does', async () => {
  const cluster = await launchStore(['a'], MAXMEMORY);
  const pidOfNode = async (): Promise<number> => (await infoOf(clientOf(cluster.clientPort('a')))).process_id!;
  expect(readFileSync(`/proc/${await pidOfNode()}/cmdline`, 'utf8')).toContain('--max-old-space-size=336');
  await cluster.stop('a');
  const launcher = await cluster.start('a');
  process.kill(await pidOfNode(), 'SIGKILL');
  await launcher.code;
  expect(launcher.child.signalCode).toBe('SIGKILL');
});
