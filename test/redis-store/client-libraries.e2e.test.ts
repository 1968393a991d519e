import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addClientLibraries } from './support/client-libraries.js';
import { LocalClient } from './support/local-client.js';
import { startServer } from './support/server.js';

const directory = mkdtempSync(join(tmpdir(), 'synod-libraries-'));

beforeAll(() => addClientLibraries(directory));
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs a program, and parses its output as JSON. */
const run = async (...args: readonly string[]): Promise<unknown> =>
  JSON.parse((await promisify(execFile)(process.execPath, args, { cwd: directory, timeout: 120_000 })).stdout);

const NODE_REDIS = ['OK', 2, ['2', null], ['OK', '2'], 1, { f: 'v' }, 3, []];
/** The error and the reply of each command in a pipeline and in a transaction. */
const [PIPELINE, TRANSACTION] = [2, 3].map((n) => [
  [null, n],
  [null, `${n}`],
]);
const IOREDIS = ['OK', PIPELINE, TRANSACTION, 6];

test.each<[program: string, args: readonly string[], printed: unknown]>([
  ['node-redis', ['redis4', '{}'], NODE_REDIS],
  ['node-redis', ['redis5', '{}'], NODE_REDIS],
  ['node-redis', ['redis5', '{"RESP":3}'], NODE_REDIS],
  ['node-redis', ['redis', '{}'], NODE_REDIS],
  ['ioredis', ['ioredis5'], IOREDIS],
  ['ioredis', ['ioredis'], IOREDIS],
  ['cache-manager', [], [10, true, 'gone', true, 'gone']],
  ['sessions', [], [1, 2, 'left', 1]],
  ['locks-and-limits', [], ['taken', 'free again', 0, 'turned away']],
  ['bullmq', [], [2, 4, 6, 8, 4, 0]],
  ['bull', [], [2, 4, 6]],
])('%s %j gets the same replies as from Redis', async (program, args, printed) => {
  expect(await run(`${program}.mjs`, `redis://127.0.0.1:${await startServer()}`, ...args)).toEqual(printed);
});

/** Runs the body of a function that has clients of two nodes, and resolves with its result. */
const outcome = async (program: string): Promise<unknown> => {
  const store = new LocalClient();
  const ports = [await startServer({}, store), await startServer({}, store)];
  writeFileSync(
    join(directory, 'program.mjs'),
    `import { Redis } from 'ioredis';
    import { createClient } from 'redis';
    const [one, other] = [${ports}].map((port) => new Redis({ port }));
    const client = await createClient({ url: 'redis://127.0.0.1:${ports[0]}' }).connect();
    const outcome = await (async () => { ${program} })();
    console.log(JSON.stringify(outcome));
    process.exit();`,
  );
  return run('program.mjs');
};

test('a script command defined with ioredis runs on every node', async () => {
  const program = `
    for (const each of [one, other]) each.defineCommand('more', { numberOfKeys: 1, lua: "return redis.call('INCRBY', KEYS[1], ARGV[1])" });
    return [await one.more('k', 2), await other.more('k', 3), await one.more('k', 1)];`;
  expect(await outcome(program)).toEqual([2, 5, 6]);
});

test('redlock 4 grants a lock to one client, which can extend and release it', async () => {
  const program = `
    const { default: Redlock } = await import('redlock4');
    const [mine, theirs] = [one, other].map((each) => new Redlock([each], { retryCount: 0 }));
    const lock = await mine.lock('lock', 600_000);
    const second = await theirs.lock('lock', 600_000).then(() => 'taken twice', () => 'refused');
    await (await lock.extend(600_000)).unlock();
    await theirs.lock(['lock', 'another'], 600_000);
    return [second, await one.exists('lock', 'another')];`;
  expect(await outcome(program)).toEqual(['refused', 2]);
});

test('rate-limiter-flexible and rate-limit-redis count across nodes', async () => {
  const program = `
    const { RateLimiterRedis } = await import('rate-limiter-flexible');
    const limiters = [one, other, one].map((storeClient) => new RateLimiterRedis({ storeClient, points: 2, duration: 60 }));
    const left = [];
    for (const limiter of limiters) left.push(await limiter.consume('user').then((result) => result.remainingPoints, () => 'refused'));
    const { RedisStore } = await import('rate-limit-redis');
    const store = new RedisStore({ sendCommand: (...words) => client.sendCommand(words) });
    store.init({ windowMs: 60_000 });
    const hits = [await store.increment('user'), await store.increment('user')].map(({ totalHits }) => totalHits);
    return [left, hits];`;
  expect(await outcome(program)).toEqual([
    [1, 0, 'refused'],
    [1, 2],
  ]);
});

test('connect-redis stores, lists and destroys sessions', async () => {
  const program = `
    const { RedisStore } = await import('connect-redis');
    const store = new RedisStore({ client });
    await store.set('id', { cookie: {}, user: 7 });
    const [session, ids] = [await store.get('id'), await store.ids()];
    await store.destroy('id');
    return [session.user, ids, await store.length()];`;
  expect(await outcome(program)).toEqual([7, ['id'], 0]);
});
