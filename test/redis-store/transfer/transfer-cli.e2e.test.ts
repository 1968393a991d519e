import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { Endpoint } from '../../../packages/redis-store/src/transfer/endpoint.js';
import { KeyCopier } from '../../../packages/redis-store/src/transfer/key-copier.js';
import { connectToUrl, parseRedisUrl } from '../../../packages/redis-store/src/transfer/redis-url.js';
import { Program, programCalled } from '../../support/program.js';
import { Cluster, EVENTUALLY } from '../support/cluster.js';
import { LocalClient } from '../support/local-client.js';
import { startServer } from '../support/server.js';

const host = '127.0.0.1';

const clientOf = (port: number, password?: string): Redis => {
  const redis = new Redis({ host, port, protocol: 2, retryStrategy: () => 20, maxRetriesPerRequest: null, ...(password && { password }) });
  onTestFinished(() => redis.disconnect());
  return redis.on('error', () => {});
};

/** Starts a real Redis without persistence. */
const startRedis = async (password = '', ...flags: readonly string[]) => {
  const [port] = (await freePorts(1)) as [number];
  const server = spawn('redis-server', ['--port', `${port}`, '--bind', host, '--save', '', '--requirepass', password, ...flags], {
    stdio: 'ignore',
  });
  onTestFinished(() => void server.kill('SIGKILL'));
  await once(server, 'spawn');
  const redis = clientOf(port, password);
  await redis.ping();
  return { port, redis, url: `redis://${password && `:${encodeURIComponent(password)}@`}${host}:${port}` };
};

const run = (direction: string, url: string, storePort: number, ...flags: readonly string[]) =>
  new Program(programCalled('command.js', direction, url, '-p', String(storePort), ...flags), {}).ending();

const send = async (redis: Redis, commands: string): Promise<void> => {
  for (const line of commands.trim().split('\n')) await redis.call(...(line.trim().split(' ') as [string, ...string[]]));
};

const fillWithAllTypes = async (redis: Redis): Promise<void> => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
  const many = Array.from({ length: 5_000 }, (_, i) => String(i));
  const large = Array.from({ length: 3 }, (_, i) => String(i).repeat(3 << 20));
  await Promise.all([
    ...[redis.set(bytes, bytes), redis.set('', ''), redis.set('largest', 'x'.repeat(4 << 20))],
    ...[redis.rpush('list', ...many), redis.sadd('set', many), redis.hset('hash', many), redis.zadd('zset', ...many)],
    ...[redis.rpush('large list', ...large), redis.sadd('large set', large), redis.hset('large hash', { ...large })],
    ...large.map((value, score) => redis.zadd('large zset', score, value)),
    ...large.map((value) => redis.xadd('large stream', '*', 'field', value)),
    ...many.slice(0, 1_500).flatMap((i) => [redis.set(`key:${i}`, i), redis.xadd('long stream', '*', 'n', i)]),
  ]);
  await send(
    redis,
    `ZADD scores 0.1 a -inf b inf c 1e300 d 5e-324 e 9007199254740993 f
    PEXPIREAT scores 4102444800123
    XADD far 9007199254740993-18446744073709551615 n 1
    XADD far 18446744073709551615-18446744073709551615 n 2
    XGROUP CREATE far workers 0
    XREADGROUP GROUP workers busy COUNT 1 STREAMS far >
    XGROUP CREATE empty group $ MKSTREAM
    XADD events 1-1 n 1
    XADD events 2-1 n 2
    XADD events 3-1 n 3
    XADD events 4-1 n 4
    XADD events 5-1 n 5
    XGROUP CREATE events workers 0
    XGROUP CREATECONSUMER events workers idle
    XREADGROUP GROUP workers busy COUNT 4 STREAMS events >
    XCLAIM events workers second 0 2-1 RETRYCOUNT 7
    XTRIM events MINID 2-1
    XDEL events 3-1
    XADD trimmed 1-1 n 1
    XGROUP CREATE trimmed workers 0
    XREADGROUP GROUP workers busy STREAMS trimmed >
    XTRIM trimmed MAXLEN 0
    SELECT 15
    SET last database
    SELECT 0`,
  );
};

test('all types survive an import and an export: Redis computes the same digest', async () => {
  const debug = ['--enable-debug-command', 'local'];
  const [first, second, cluster] = [await startRedis('p@ss word', ...debug), await startRedis('', ...debug), await Cluster.start()];
  await fillWithAllTypes(first.redis);
  expect(await run('import', first.url, cluster.node('a').port)).toEqual([0, expect.stringMatching(/copied (\d+) of \1 keys\n.*done/s)]);
  expect(await run('export', second.url, cluster.node('b').port)).toEqual([0, expect.stringContaining('done')]);
  // The digest covers neither expiry times nor consumer groups.
  const describe = async (redis: Redis) => ({
    digest: await redis.call('DEBUG', 'DIGEST'),
    expiry: await redis.pexpiretime('scores'),
    groups: await Promise.all(['events', 'trimmed', 'empty', 'far'].map((key) => redis.xinfo('GROUPS', key))),
    pending: ((await redis.xpending('events', 'workers', '-', '+', 10)) as unknown[][]).map((entry) => entry.toSpliced(2, 1)),
    counters: ((await redis.xinfo('STREAM', 'trimmed')) as unknown[]).slice(6, 12),
  });
  expect(await describe(second.redis)).toEqual(await describe(first.redis));
});

test.each(['import', 'export'])('a BullMQ queue with delayed jobs, flows and a job scheduler runs after an %s', async (direction) => {
  const [{ port, url }, cluster] = [await startRedis(), await Cluster.start()];
  const connection = { host, port: direction === 'import' ? port : cluster.node('a').port };
  const targetAt = (node: string) => ({ connection: { host, port: direction === 'import' ? cluster.node(node).port : port } });
  const [queue, flows] = [new Queue('mails', { connection }), new FlowProducer({ connection })];
  await queue.add('plain', {});
  await queue.add('urgent', {}, { priority: 1 });
  await queue.add('delayed', {}, { delay: 3_000 });
  await queue.add('tomorrow', {}, { delay: 86_400_000 });
  await flows.add({ name: 'parent', queueName: 'mails', children: [1, 2].map((n) => ({ name: `child ${n}`, queueName: 'mails' })) });
  await queue.upsertJobScheduler('ticks', { every: 500 }, { name: 'tick' });
  await Promise.all([queue.close(), flows.close()]);

  expect(await run(direction, url, cluster.node('a').port)).toEqual([0, expect.stringContaining('done')]);

  const done: string[] = [];
  const worker = new Worker('mails', async ({ name }) => void done.push(name), targetAt('b'));
  const imported = new Queue('mails', targetAt('c'));
  onTestFinished(() => Promise.all([worker.close(true), imported.close()]).then(() => {}));
  await expect
    .poll(() => done.filter((name) => name !== 'tick').sort(), EVENTUALLY)
    .toEqual(['child 1', 'child 2', 'delayed', 'parent', 'plain', 'urgent']);
  await expect.poll(() => done.filter((name) => name === 'tick').length, EVENTUALLY).toBeGreaterThan(2);
  expect(done.indexOf('parent')).toBeGreaterThan(Math.max(done.indexOf('child 1'), done.indexOf('child 2')));
  expect((await imported.getDelayed()).map(({ name }) => name)).toContain('tomorrow');
  await expect.poll(() => imported.getWorkersCount(), EVENTUALLY).toBe(1);
});

test('a copy of 5,000 keys takes fewer than 100 sequential round trips', async () => {
  const [{ redis, url }, port] = [await startRedis(), await startServer()];
  await redis.mset(Object.fromEntries(Array.from({ length: 5_000 }, (_, i) => [`key:${i}`, i])));
  const endpoints = await Promise.all([url, `redis://${host}:${port}`].map((each) => connectToUrl(parseRedisUrl(each))));
  // Hold back the replies until all commands in flight are answered, so that the number of rounds does not depend on timing.
  const { send } = Endpoint.prototype;
  let [rounds, unanswered] = [0, 0];
  const held: (() => void)[] = [];
  const spy = vi.spyOn(Endpoint.prototype, 'send').mockImplementation(async function (this: Endpoint, command) {
    if (unanswered++ === 0) rounds++;
    const reply = send.call(this, command);
    await reply.catch(() => {});
    await new Promise<void>((resolve) => {
      held.push(resolve);
      if (--unanswered === 0) for (const release of held.splice(0)) release();
    });
    return reply;
  });
  onTestFinished(() => {
    spy.mockRestore();
    for (const each of endpoints) each.close();
  });
  await new KeyCopier(endpoints[0]!, endpoints[1]!, { database: 0, log: () => {} }).run();
  expect(await clientOf(port).dbsize()).toBe(5_000);
  expect(rounds).toBeLessThan(100);
});

test('unsupported data is listed before anything is written', async () => {
  const [{ redis, url }, port] = [await startRedis('', '--databases', '20'), await startServer()];
  await redis.set('huge', 'x'.repeat((4 << 20) + 1));
  await redis.function('LOAD', "#!lua name=shop\nredis.register_function('one', function() return 1 end)");
  await send(redis, 'SET fine 1\nPFADD visitors a\nSELECT 16\nSET beyond 1');
  const [code, output] = await run('import', url, port);
  for (const item of ['"huge" has a name, value', '"visitors" is a HyperLogLog', 'db 16', 'Redis functions'])
    expect(output).toContain(item);
  const store = clientOf(port);
  expect([code, await store.dbsize()]).toEqual([1, 0]);
  expect(await run('import', url, port, '--skip-unsupported', '--dry-run')).toEqual([0, expect.stringContaining('1 key can be copied')]);
  expect(await store.dbsize()).toBe(0);
  expect(await run('import', url, port, '--skip-unsupported')).toEqual([0, expect.stringContaining('done: 1 key')]);
  expect(await store.keys('*')).toEqual(['fine']);
});

test('existing keys are overwritten only with --replace, and a URL can name one database', async () => {
  const [{ redis, url }, port] = [await startRedis(), await startServer()];
  const store = clientOf(port);
  await send(redis, 'RPUSH jobs new\nSELECT 1\nSET other 1');
  await store.rpush('jobs', 'old');
  expect(await run('import', url, port)).toEqual([1, expect.stringContaining('exists in the target: db 0, key "jobs"')]);
  expect(await run('import', `${url}/0`, port, '--replace')).toEqual([0, expect.stringContaining('done: 1 key')]);
  expect(await store.lrange('jobs', 0, -1)).toEqual(['new']);
  expect(await run('import', `redis://${host}:${port}`, port, '--replace')).toEqual([1, expect.stringContaining('are the same server')]);
});

test('the comparison finds keys that change in the source during the copy', async () => {
  const [{ redis, url }, store] = [await startRedis(), new LocalClient()];
  await redis.mset({ changed: 1, removed: 1, expiring: 1 });
  // The source is read before the first write arrives, because replies on its connection are pipelined.
  store.before = async (sent) => {
    if (sent.startsWith('write') && sent.includes('SET'))
      await send(redis, 'SET changed 2\nDEL removed\nSET added 1\nEXPIRE expiring 1000');
  };
  const [code, output] = await run('import', url, await startServer({}, store));
  expect([code, output.match(/"\w+" .*/g)?.sort()]).toEqual([
    1,
    [
      '"added" is missing in the target',
      '"changed" has a different value',
      '"expiring" has a different expiry time',
      '"removed" is no longer in the source',
    ],
  ]);
});

test('a source without the commands of Redis 7 keeps its expiry times', async () => {
  const [{ redis, url }, port] = [
    await startRedis('', '--rename-command', 'PEXPIRETIME', '', '--rename-command', 'FUNCTION', '', '--rename-command', 'MEMORY', ''),
    await startServer(),
  ];
  await redis.set('lock', 'a', 'PXAT', 4_102_444_800_000);
  expect(await run('import', url, port)).toEqual([0, expect.stringContaining('done: 1 key')]);
  expect(Math.abs((await clientOf(port).pexpiretime('lock')) - 4_102_444_800_000)).toBeLessThan(2_000);
});

test('a bad URL or password is an error that does not show the password', async () => {
  const [{ port }, store] = [await startRedis('right'), await startServer()];
  const endings = [
    await run('import', `http://:hunter2@${host}:${port}`, store),
    await run('export', `redis://:hunter2@${host}:${port}`, store),
  ];
  expect(endings).toEqual([
    [2, expect.stringContaining('the Redis URL is invalid')],
    [1, expect.stringContaining('WRONGPASS')],
  ]);
  expect(String(endings)).not.toContain('hunter2');
});
