import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from '../packaging/project.js';
import { LocalClient } from './support/local-client.js';
import { openDoor } from './support/server.js';

/** Libraries that come with scripts of their own, as people get them. */
const LIBRARIES = [
  'ioredis',
  'redis',
  'redlock@4',
  'rate-limiter-flexible',
  'rate-limit-redis',
  'express-rate-limit',
  'connect-redis',
  'express-session',
];

let project: Project;

beforeAll(async () => {
  project = await Project.create();
  await project.install(...LIBRARIES);
});
afterAll(() => project.remove());

/** Runs a program that finds clients of two nodes, and prints what it comes to as JSON. */
const outcome = async (program: string): Promise<unknown> => {
  const store = new LocalClient();
  const ports = [await openDoor({}, store), await openDoor({}, store)];
  await project.write(
    'program.mjs',
    `import { Redis } from 'ioredis';
    import { createClient } from 'redis';
    const [one, other] = [${ports}].map((port) => new Redis({ port }));
    const client = await createClient({ url: 'redis://127.0.0.1:${ports[0]}' }).connect();
    const outcome = await (async () => { ${program} })();
    console.log(JSON.stringify(outcome));
    process.exit();`,
  );
  return JSON.parse(await project.run('program.mjs'));
};

test('commands of one’s own, by ioredis, run at every node', async () => {
  const program = `
    for (const each of [one, other]) each.defineCommand('more', { numberOfKeys: 1, lua: "return redis.call('INCRBY', KEYS[1], ARGV[1])" });
    return [await one.more('k', 2), await other.more('k', 3), await one.more('k', 1)];`;
  expect(await outcome(program)).toEqual([2, 5, 6]);
});

test('redlock gives a lock to one, who can extend it and give it back', async () => {
  const program = `
    const { default: Redlock } = await import('redlock');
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

test('connect-redis keeps, lists and forgets sessions', async () => {
  const program = `
    const { RedisStore } = await import('connect-redis');
    const store = new RedisStore({ client });
    await store.set('id', { cookie: {}, user: 7 });
    const [session, ids] = [await store.get('id'), await store.ids()];
    await store.destroy('id');
    return [session.user, ids, await store.length()];`;
  expect(await outcome(program)).toEqual([7, ['id'], 0]);
});
