import { afterAll, beforeAll, expect, test } from 'vitest';
import { seeds } from '../../support/tier.js';
import { randomCommand, setupCommands } from '../support/random-commands.js';
import { ReferenceRedis } from '../support/reference-redis.js';
import { Replica } from '../support/store.js';

/** The longest valid relative expiry in a random command. Absolute expiry times are centuries later. */
const MAX_TTL_SECONDS = 1_000_000;
/** Before 7.2, Redis has other rules for these commands. */
const CONSUMER_GROUP_COMMANDS = /^X(ACK|AUTOCLAIM|CLAIM|GROUP|INFO|PENDING|READGROUP|SETID)$/;

let redis: ReferenceRedis;
beforeAll(async () => {
  redis = await ReferenceRedis.start();
});
afterAll(() => redis.stop());

/** Removes legitimate differences: the order of keys, fields and members, and the remaining time to live. */
const comparable = (name: string, reply: unknown): unknown => {
  if (/^(KEYS|HKEYS|HVALS|SMEMBERS|SUNION|SINTER|SDIFF)$/.test(name) && Array.isArray(reply)) return reply.toSorted();
  if (/^[SZ]SCAN$/.test(name) && Array.isArray(reply)) return (reply[1] as readonly string[]).toSorted();
  if (/TTL$/.test(name) && Number(reply) > 0) return 'time left';
  if (name === 'EXPIRETIME' && Number(reply) > 1e12) return 'in more than 30,000 years';
  // Redis remembers that a value was once changed in place.
  if (name === 'OBJECT' && typeof reply === 'string' && !reply.startsWith('(')) return 'encoding';
  return reply;
};

test('random command sequences get the same replies as from a real Redis', async () => {
  for (const seed of seeds(250)) {
    const random = setupCommands(seed);
    const commands = Array.from({ length: 100 }, () => randomCommand(random)).filter(
      ([name]) => !(redis.isOlder && CONSUMER_GROUP_COMMANDS.test(name)),
    );
    const startedAt = Date.now();
    const [, ...replies] = await Promise.all([['FLUSHALL'], ...commands].map((words) => redis.send(...words)));
    const replica = new Replica();
    replica.time = startedAt;
    const history: string[] = [];
    for (const [step, [name, ...args]] of commands.entries()) {
      history.push([name, ...args].map((word) => JSON.stringify(word)).join(' '));
      const [ours, real] = [replica.run(name, ...args), replies[step]];
      const where = `seed ${seed}:\n${history.slice(-12).join('\n')}`;
      if (name === 'EXPIRETIME' && typeof ours === 'number' && ours > 0 && ours < startedAt / 1000 + 2 * MAX_TTL_SECONDS) {
        // Redis reads its clock later than the replica, so a relative expiry may fall in a later second.
        expect(real, where).toBeGreaterThanOrEqual(ours);
        expect(real, where).toBeLessThanOrEqual(ours + Math.ceil((Date.now() - startedAt) / 1000));
      } else expect(comparable(name, ours), where).toEqual(comparable(name, real));
    }
  }
});
