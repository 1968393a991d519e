import { createContext, Script } from 'node:vm';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';
import { commandsLike, SETUP, TEMPLATES, UNUSUAL, WITHOUT_NUMBERS } from '../support/number-commands.js';
import { ReferenceRedis } from '../support/reference-redis.js';
import { Replica } from '../support/store.js';

type Words = readonly string[];

const ROUNDS = byTier(20, 200);

let redis: ReferenceRedis;
beforeAll(async () => {
  redis = await ReferenceRedis.start();
});
afterAll(() => redis.stop());

const [watchdog, context] = [new Script('work()'), createContext()];

/** An endless loop fails the test instead of blocking the process. */
const terminating = <T>(work: () => T): T => watchdog.runInContext(Object.assign(context, { work }), { timeout: 60_000 });

const isError = (reply: unknown): reply is string => typeof reply === 'string' && reply.startsWith('(error)');

/** Limits that the README lists. Redis would build a reply or a value of up to many gigabytes. */
const STORE_LIMIT = /at most 100000|string exceeds maximum allowed size/;

/** Commands for which Redis is no reference. They still must terminate. */
const hasNoReference = ([name, ...args]: Words): boolean =>
  // Cursors are opaque.
  (/SCAN$/.test(name!) && args[name === 'SCAN' ? 0 : 1] !== '0') ||
  // Exact decimals instead of long doubles: see the README.
  (/INCRBYFLOAT$/.test(name!) && !/^-?\d{0,9}(\.\d*)?$/.test(args.at(-1)!)) ||
  // Redis truncates this index to 32 bits.
  (name === 'LSET' && Math.abs(Number(args[1])) >= 2 ** 31) ||
  // Redis fails to allocate a buffer for so many ids.
  (name === 'XAUTOCLAIM' && Number(args.at(-1)) > 2 ** 24) ||
  (redis.isOlder && isChangedIn72(name!, args));

const isChangedIn72 = (name: string, args: Words): boolean =>
  (/^B[LRZ]/.test(name) && args.some((word) => Math.abs(Number(word.replace(/inf$/, 'Infinity'))) >= 2 ** 53)) ||
  (name === 'XSETID' && args.length > 2) ||
  (name === 'LPOS' && args.includes(String(-(2n ** 63n))));

/** Redis 7.0 writes scores with 17 digits, and Redis keeps the sign of a zero only in large sets. */
const comparableScores = (reply: unknown): unknown => {
  if (Array.isArray(reply)) return reply.map(comparableScores);
  if (reply === '-0') return comparableScores('0');
  return redis.isOlder && typeof reply === 'string' && /^-?\d/.test(reply) ? Number(reply) : reply;
};

/** Removes what may differ: random picks, the order of sets, clocks, and Redis's memory layout. */
const comparable = ([name, ...args]: Words, reply: unknown): unknown => {
  if (isError(reply)) return redis.isOlder ? reply.split(' ', 2).join(' ') : reply;
  if (/^(SPOP|[SZ]RANDMEMBER|HRANDFIELD)$/.test(name!)) return Array.isArray(reply) ? reply.length : reply;
  if (/^(.?SCAN|MEMORY)$/.test(name!) || (name === 'XINFO' && args[0] === 'STREAM')) return typeof reply;
  if (name === 'XINFO')
    return (reply as unknown[][]).map((facts) =>
      facts
        .slice(0, 10)
        .with(3, 'consumers')
        .slice(0, redis.isOlder ? 8 : 10),
    );
  if (name === 'XPENDING') return (reply as unknown[][]).map((pending) => pending.with(2, 'idle'));
  if (name === 'PEXPIRETIME') return Number(reply) < 0 ? reply : 'deadline';
  if (/INCRBYFLOAT$/.test(name!)) return Number(reply).toPrecision(12);
  return /^B?Z/.test(name!) ? comparableScores(reply) : reply;
};

const READ_ALL: readonly Words[] = `MGET s b t; STRLEN n; PEXPIRETIME s; DBSIZE; HLEN h; LRANGE l 0 -1; SCARD set; ZRANGE z 0 -1 WITHSCORES
  XRANGE x - +; XPENDING x g - + 9; XINFO GROUPS x; STRLEN new; LRANGE new 0 -1; ZRANGE new 0 -1 WITHSCORES`
  .split(/\s*[;\n]\s*/)
  .map((line) => line.split(' '));

/** A key that expires within seconds may be gone on one side and not yet on the other. */
const expiresSoon = ([name, ...args]: Words): boolean =>
  (/^(P?EXPIRE|P?SETEX|GETEX)$/.test(name!) || (name === 'SET' && args.length > 2)) &&
  args.some((word) => Number(word) > 0 && Number(word) < 60_000);

/** True for the numbers that Redis adds to, but the manual excludes from INCRBYFLOAT: hexadecimal ones, and those from 10^308 on. */
const isUnsupportedFloat = (text: unknown): boolean =>
  typeof text === 'string' && (text.startsWith('0x') || (/\d$/.test(text) && Math.abs(Number(text)) >= 1e308));

/** Compares a stored sum by value instead of by length, because the last digits of a long double differ from an exact decimal's. */
const READ_AND_DELETE_SUM: readonly Words[] = [
  ['INCRBYFLOAT', 'n', '0'],
  ['DEL', 'n'],
];

interface Outcome {
  readonly history: string;
  /** The commands that Redis must answer likewise, with the store's replies. */
  readonly replies: readonly (readonly [Words, unknown])[];
  /** The replies to `READ_ALL` after a snapshot. Undefined if the state may differ from that of Redis. */
  readonly state?: readonly unknown[];
}

const runInStore = (commands: readonly Words[]): Outcome => {
  const replica = new Replica();
  replica.time = Date.now();
  const run = (words: Words): unknown => replica.run(words[0]!, ...words.slice(1));
  SETUP.forEach(run);
  const history = JSON.stringify(commands);
  const replies: [Words, unknown][] = [];
  for (const words of commands) {
    const ours = run(words);
    if (/INCRBYFLOAT$/.test(words[0]!) && isUnsupportedFloat(run([words[0]!.replace('INCRBYFLOAT', 'GET'), ...words.slice(1, -1)]))) {
      expect(ours, history).toSatisfy(isError);
      return { history, replies };
    }
    if (hasNoReference(words)) return { history, replies };
    if (isError(ours) && STORE_LIMIT.test(ours)) continue;
    replies.push([words, ours]);
    if (expiresSoon(words) || words[0] === 'SPOP') return { history, replies };
  }
  const [lastSuccess] = replies.findLast(([, reply]) => !isError(reply)) ?? [];
  if (lastSuccess?.[0] === 'INCRBYFLOAT') for (const words of READ_AND_DELETE_SUM) replies.push([words, run(words)]);
  const restored = new Replica();
  restored.machine.restore([...replica.machine.snapshot()]);
  expect(restored.digest, history).toBe(replica.digest);
  return { history, replies, state: READ_ALL.map((words) => restored.run(words[0]!, ...words.slice(1))) };
};

/** Sends all its commands before it waits, so that concurrent calls do not interleave. */
const compareWithRedis = async ({ history, replies, state }: Outcome): Promise<void> => {
  const [, real, realState] = await Promise.all([
    Promise.all([['FLUSHALL'], ...SETUP].map((words) => redis.send(...words))),
    Promise.all(replies.map(([words]) => redis.sendWithoutBlocking(...words))),
    state && Promise.all(READ_ALL.map((words) => redis.send(...words))),
  ]);
  expect(
    replies.map(([words, ours]) => comparable(words, ours)),
    history,
  ).toEqual(replies.map(([words], i) => comparable(words, real[i])));
  const [ours, theirs] = [state, realState].map((all) => all?.map((reply, i) => comparable(READ_ALL[i]!, reply)));
  expect(ours, history).toEqual(theirs);
};

/** Number of histories that share a watchdog thread and a round trip to Redis. */
const BATCH_HISTORIES = 20;

const compare = async (histories: readonly (readonly Words[])[]): Promise<void> => {
  for (let from = 0; from < histories.length; from += BATCH_HISTORIES) {
    const outcomes = terminating(() => histories.slice(from, from + BATCH_HISTORIES).map(runInStore));
    await Promise.all(outcomes.map(compareWithRedis));
  }
};

test('the templates cover the whole command table', () => {
  const covered = new Set([...TEMPLATES.map((template) => template.split(' ')[0]), ...WITHOUT_NUMBERS]);
  // The other commands of publish/subscribe take no numbers either.
  const missing = [...STORE_COMMANDS.values()].filter(({ name, group }) => !covered.has(name) && group !== 'pubsub');
  expect(missing.map(({ name }) => name)).toEqual([]);
});

test('BITFIELD has the replies and effects of Redis for any sequence of subcommands', async () => {
  const type = fc.oneof(
    { weight: 30, arbitrary: fc.tuple(fc.constantFrom('i', 'u'), fc.integer({ min: 1, max: 64 })).map((parts) => parts.join('')) },
    fc.constantFrom('i0', 'i65', 'u08', 'I8', 'i', ''),
  );
  const offset = fc.oneof(
    { weight: 30, arbitrary: fc.tuple(fc.constantFrom('', '#'), fc.nat(70)).map((parts) => parts.join('')) },
    fc.constantFrom('#', '#-1', '#4294967295', '32765'),
  );
  // The arithmetic of Redis overflows if it compares a value close to -2^63 with the bounds of a narrower field.
  const value = fc.oneof(fc.bigInt(-300n, 300n), fc.bigInt(-(2n ** 62n), 2n ** 63n - 1n)).map(String);
  const subcommand = fc.oneof(
    { weight: 10, arbitrary: fc.tuple(fc.constant('GET'), type, offset) },
    { weight: 20, arbitrary: fc.tuple(fc.constantFrom('SET', 'incrby'), type, offset, value) },
    { weight: 10, arbitrary: fc.tuple(fc.constant('OVERFLOW'), fc.constantFrom('WRAP', 'sat', 'FAIL')) },
    fc.constantFrom(['GET', 'u8'], ['OVERFLOW', 'never'], ['SET', 'u8', '0', 'x']),
  );
  const command = fc
    .tuple(
      fc.constantFrom('BITFIELD', 'BITFIELD', 'BITFIELD_RO'),
      fc.constantFrom('s', 'b', 'new', 'l'),
      fc.array(subcommand, { maxLength: 6 }),
    )
    .map(([name, key, subcommands]) => [name, key, ...subcommands.flat()]);
  const histories = await fc.sample(fc.array(command, { minLength: 8 }), { seed: FIRST_SEED, numRuns: 5 * ROUNDS });
  await compare(histories.map((commands) => [...commands, ['GET', 'new']]));
});

test.each(UNUSUAL)("INCRBYFLOAT and HINCRBYFLOAT treat the stored value %j as Redis does, within the manual's limits", async (stored) => {
  const histories = ['5', '-1.5', '19.99'].flatMap((by) => [
    [
      ['SET', 'n', stored],
      ['INCRBYFLOAT', 'n', by],
    ],
    [
      ['HSET', 'h', 'a', stored],
      ['HINCRBYFLOAT', 'h', 'a', by],
    ],
  ]);
  await compare(histories);
});

test.each(TEMPLATES)('%s terminates with the reply and the effect that Redis has', async (template) => {
  // The first command has the same key, so that the second also meets extreme values in the state.
  const key = template.split(' ').find((word) => /^(s|n|h|l|z|x)(\||$)/.test(word));
  const related = TEMPLATES.filter((other) => other === template || other.split(' ').includes(key?.[0] ?? ''));
  const first = fc.oneof(...related.map(commandsLike));
  const pairs = await fc.sample(fc.tuple(first, commandsLike(template)), {
    seed: FIRST_SEED + TEMPLATES.indexOf(template),
    numRuns: ROUNDS,
  });
  await compare(pairs.map((pair, i) => pair.slice(i % 2)));
});
