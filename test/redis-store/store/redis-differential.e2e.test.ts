import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Redis, ReplyError } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { seeds } from '../../support/tier.js';
import { randomCommand, setupCommands } from '../support/random-commands.js';
import { Replica } from '../support/store.js';

/** A real Redis on a free port, without persistence. */
let server: ChildProcess;
let redis: Redis;
/** Before 7.2, Redis has other rules for consumer groups. */
let isOlder = false;
/** The longest valid relative expiry in a random command. Absolute expiry times are centuries later. */
const MAX_TTL_SECONDS = 1_000_000;
const CONSUMER_GROUP_COMMANDS = /^X(ACK|AUTOCLAIM|CLAIM|GROUP|INFO|PENDING|READGROUP|SETID)$/;

beforeAll(async () => {
  const [port] = (await freePorts(1)) as [number];
  server = spawn('redis-server', ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '', '--daemonize', 'no'], { stdio: 'ignore' });
  // Rejects if redis-server is not installed.
  await once(server, 'spawn');
  // Replicas answer in the shapes of RESP2.
  redis = new Redis({ port, host: '127.0.0.1', protocol: 2, retryStrategy: () => 20, maxRetriesPerRequest: null });
  const [, major = 0, minor = 0] = /redis_version:(\d+)\.(\d+)/.exec(await redis.info('server')) ?? [];
  isOlder = Number(major) < 7 || (Number(major) === 7 && Number(minor) < 2);
});

afterAll(async () => {
  if (server.pid === undefined) return;
  redis.disconnect();
  const ended = once(server, 'exit');
  server.kill();
  await ended;
});

const latin1 = (reply: unknown): unknown => {
  if (reply instanceof Buffer) return reply.toString('latin1');
  if (reply instanceof ReplyError) return `(error) ${(reply as Error).message.trimEnd()}`;
  return Array.isArray(reply) ? reply.map(latin1) : reply;
};

/** Removes legitimate differences: the order of keys, fields and members, and the remaining time to live. */
const comparable = (name: string, reply: unknown): unknown => {
  if (/^(KEYS|HKEYS|HVALS|SMEMBERS|SUNION|SINTER|SDIFF)$/.test(name) && Array.isArray(reply)) return reply.toSorted();
  if (/^[SZ]SCAN$/.test(name) && Array.isArray(reply)) return (reply[1] as readonly string[]).toSorted();
  if (/TTL$/.test(name) && typeof reply === 'number' && reply > 0) return 'time left';
  if (name === 'EXPIRETIME' && Number(reply) > 1e12) return 'in more than 30,000 years';
  // Redis remembers that a value was once changed in place.
  if (name === 'OBJECT' && typeof reply === 'string' && !reply.startsWith('(')) return 'encoding';
  // The client rounds integers beyond 2^53.
  const isLarge = typeof reply === 'bigint' || (typeof reply === 'number' && !Number.isSafeInteger(reply));
  return isLarge ? Number(reply).toPrecision(14) : reply;
};

test('random command sequences get the same replies as from a real Redis', async () => {
  for (const seed of seeds(250)) {
    const replica = new Replica();
    const random = setupCommands(seed);
    await redis.flushall();
    const history: string[] = [];
    const startedAt = Date.now();
    for (let step = 0; step < 100; step++) {
      const [name, ...args] = randomCommand(random);
      if (isOlder && CONSUMER_GROUP_COMMANDS.test(name)) continue;
      replica.time = Date.now();
      history.push([name, ...args].map((word) => JSON.stringify(word)).join(' '));
      const real = await redis
        .callBuffer(
          name,
          args.map((arg) => Buffer.from(arg, 'latin1')),
        )
        .catch((error: unknown) => error);
      const ours = replica.run(name, ...args);
      const where = `seed ${seed}:\n${history.slice(-12).join('\n')}`;
      if (name === 'EXPIRETIME' && typeof ours === 'number' && ours > 0 && ours < startedAt / 1000 + 2 * MAX_TTL_SECONDS) {
        // Redis reads its clock later than the replica, so a relative expiry may fall in a later second.
        expect(real, where).toBeGreaterThanOrEqual(ours);
        expect(real, where).toBeLessThanOrEqual(ours + Math.ceil((Date.now() - startedAt) / 1000));
      } else expect([where, comparable(name, ours)]).toEqual([where, comparable(name, latin1(real))]);
    }
  }
});
