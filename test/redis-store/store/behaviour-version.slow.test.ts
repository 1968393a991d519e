import { expect, test } from 'vitest';
import { STORE_COMMANDS } from '../../../packages/redis-store/src/store/commands.js';
import { commandForFormat, RULES_2_FORMAT, RULES_3_FORMAT, TYPES_FORMAT } from '../support/old-commands.js';
import { call, plain, Replica } from '../support/store.js';

/** Runs a command as it replays from a log of this format. */
const runAt = (replica: Replica, format: number, name: string, ...args: readonly (string | number)[]): unknown => {
  const newest = call(name, ...args);
  return plain(replica.runAll({ ...newest, command: commandForFormat(newest.command, format) })[0]!);
};

const members = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `m${i}`);

const restored = (replica: Replica): Replica => {
  const copy = new Replica(replica.index);
  copy.machine.restore([...replica.machine.snapshot()]);
  return copy;
};

test('each earlier version of a command keeps its opcode', () => {
  for (const command of STORE_COMMANDS.values()) {
    if (command.name.startsWith('BITFIELD')) continue;
    expect(commandForFormat(command, RULES_2_FORMAT)).toMatchObject({ name: command.name, rules: Math.min(command.rules, 2) });
    expect(commandForFormat(command, TYPES_FORMAT)).toMatchObject({ name: command.name, rules: 1 });
  }
});

/** The first result is that of d4863737, the second that of Redis 7.2. */
test.each<[script: string, released: unknown, corrected: unknown]>([
  ["return string.format('%d', 1.7e12)", '-2147483648', '1700000000000'],
  ["return tonumber('ffffffffff', 16)", 4_294_967_295, 1_099_511_627_775],
  ["return ('abc'):upper():rep(1):sub(2, 2^40)", '', 'BC'],
  ["redis.call('SET', 'k', 19.99) return redis.call('GET', 'k')", '19.989999999999998', '19.99'],
  ["return rawget(_G, 'struct') and struct.unpack('>I6', struct.pack('>I6', 2^40 + 1))", null, 2 ** 40 + 1],
  ['return tostring(1700000000000.25)', '1700000000000.3', '1700000000000.2'],
  ["local t = { 'item', [1] = 'named' } return t[1]", 'named', 'item'],
  ['local arg = 5 local function f(...) return type(arg) end return f(1)', 'number', 'table'],
  ['local n = 0 for i = 0.1, 0.1, 3 do n = n + 1 end return n', 1, 0],
  ["return tonumber('1\\0')", null, 1],
  ["return select(4294967298, 'a', 'b')", null, 'b'],
  [
    "redis.call('ZADD', 'z', '1152921504606846976', 'a') return redis.call('ZSCORE', 'z', 'a')",
    '1152921504606847000',
    '1152921504606846976',
  ],
  ["return redis.call('XADD', 'x', '1234567890123456789-1', 'f', 'v')", '9007199254740991-1', '1234567890123456789-1'],
])('%s keeps its result in old entries, and has that of Redis in new ones', (script, released, corrected) => {
  const results = [TYPES_FORMAT, RULES_2_FORMAT].map((format) => runAt(new Replica(), format, 'EVAL', script, 0));
  expect(results).toEqual([released, corrected]);
});

const errorWith = (text: string): unknown => expect.stringMatching(`^.error. .*${text}`);

/** The first result is that of log format 9, the second that of Redis. */
test.each<[script: string, released: unknown, corrected: unknown]>([
  ["return tonumber('0x')", 0, null],
  ["return ' -0X ' + 1", 1, errorWith('attempt to perform arithmetic on a string value')],
  ['return 0x', 0, errorWith("malformed number near '0x'")],
  ["return bit.tobit('-0x11')", errorWith('number expected'), -17],
  ["return bit.tobit('0b1')", 0, errorWith('number expected, got string')],
  ["return {struct.unpack('!i', 'a\\0\\0\\0', -1)}", [97, 5], errorWith('data string too short')],
  ["return struct.unpack('<', 'a', 3)", 3, errorWith('data string too short')],
  ["return redis.call('HRANDFIELD', 'none', '-9223372036854775808')", [], errorWith('value is out of range')],
])('%s keeps its result below log format 10, and then has that of Redis', (script, released, corrected) => {
  const results = [RULES_3_FORMAT - 1, RULES_3_FORMAT].map((format) => runAt(new Replica(), format, 'EVAL', script, 0));
  expect(results).toEqual([released, corrected]);
});

test.each<[args: string, corrected: unknown]>([
  [`${-(2n ** 63n)}`, errorWith('value is out of range')],
  [`${1n - 2n ** 63n}`, []],
  [`${-(2n ** 62n)} WITHVALUES`, errorWith('value is out of range')],
  [`${1n - 2n ** 62n} WITHVALUES`, []],
  [`${2n ** 62n} WITHVALUES`, errorWith('value is out of range')],
  [`${2n ** 62n - 1n} WITHVALUES`, []],
])('HRANDFIELD checks the count %s for a missing key as Redis does, from log format 10 on', (args, corrected) => {
  const replyAt = (format: number): unknown => runAt(new Replica(), format, 'HRANDFIELD', 'none', ...args.split(' '));
  expect([RULES_3_FORMAT - 1, RULES_3_FORMAT].map(replyAt)).toEqual([[], corrected]);
});

test.each([TYPES_FORMAT, RULES_2_FORMAT])('a page far beyond the end is empty (format %i)', (format) => {
  const replica = new Replica();
  replica.run('ZADD', 'z', 1, 'a');
  expect(runAt(replica, format, 'ZREVRANGE', 'z', '10000000000000000', '10000000000000008')).toEqual([]);
});

test('old entries pick the members that d4863737 picked, and leave its digest', () => {
  const replica = new Replica();
  runAt(replica, TYPES_FORMAT, 'SADD', 's', ...members(1000));
  runAt(replica, TYPES_FORMAT, 'SETBIT', 'b', 100_000, 1);
  runAt(replica, TYPES_FORMAT, 'XADD', 'x', '5-1', 'f', 'v');
  runAt(replica, TYPES_FORMAT, 'XGROUP', 'CREATE', 'x', 'g', 0);
  runAt(replica, TYPES_FORMAT, 'XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'x', '>');
  expect([runAt(replica, TYPES_FORMAT, 'SPOP', 's', 3), replica.digest]).toEqual([['m544', 'm551', 'm585'], '35e29a0f1fde1d82']);
});

test('a replica that was restored from a snapshot picks the same members, and is charged the same steps', () => {
  const original = new Replica();
  // The collections grow and shrink, so that their trees differ from those that a snapshot builds.
  const [all, removed] = [members(5000), members(4900)];
  original.run('SADD', 's', ...all);
  original.run('HSET', 'h', ...all.flatMap((member) => [member, 1]));
  original.run('ZADD', 'z', ...all.flatMap((member) => [1, member]));
  original.run('SREM', 's', ...removed);
  original.run('HDEL', 'h', ...removed);
  original.run('ZREM', 'z', ...members(4980));
  const copy = restored(original);
  const script = `local picks = {}
    for i = 1, 30 do
      redis.call('ZADD', 'z', i, 'new' .. i, i, 'other' .. i)
      picks[i] = {redis.call('SPOP', 's', 2), redis.call('HRANDFIELD', 'h', 3), redis.call('ZRANDMEMBER', 'z', -2), redis.call('HSCAN', 'h', 0)}
    end
    return picks`;
  const outcome = (replica: Replica): unknown => {
    const picks = replica.run('EVAL', script, 0);
    const { scriptSteps } = (replica.machine as unknown as { databases: { scriptSteps: number } }).databases;
    return [picks, scriptSteps, replica.digest];
  };
  const expected = outcome(original);
  expect(expected).toEqual([expect.any(Array), expect.any(Number), expect.any(String)]);
  expect(outcome(copy)).toEqual(expected);
});

test('a script pays for the elements that its commands touch, except in old entries', () => {
  const replica = new Replica();
  replica.run('RPUSH', 'list', ...members(20_000));
  const sorting = (count: number): string =>
    `redis.call('SET', 'before', 1) for i = 1, ${count} do redis.call('SORT_RO', 'list', 'BY', 'nosort', 'LIMIT', 0, 1) end return 1`;
  expect(replica.run('EVAL', sorting(40), 0)).toMatch(/took more than 50000000 steps.*nothing happened/);
  expect(replica.ask('EXISTS', 'before')).toBe(0);
  expect(replica.run('EVAL', sorting(5), 0)).toBe(1);
  expect(runAt(replica, TYPES_FORMAT, 'EVAL', sorting(40), 0)).toBe(1);
});

const EXPENSIVE_IN_C = [
  'table.insert({}, -2e9, 1)',
  "local s = ('x'):rep(2e6) local t while true do t = s .. 'y' end",
  "local s = ('1'):rep(2e6) while true do tonumber(s) end",
];

test.each(EXPENSIVE_IN_C)('work inside Lua’s library counts towards the step limit of a script: %s', (script) => {
  expect(new Replica().run('EVAL', script, 0)).toMatch('steps');
});

test('a paged string reads like any other, also after a snapshot', () => {
  const replica = new Replica();
  const text = `${'\0'.repeat(510)}across${'\0'.repeat(9484)}end!`;
  replica.run('SETRANGE', 'k', 10_000, 'end');
  replica.run('EXPIRE', 'k', 100);
  replica.run('COPY', 'k', 'copy');
  replica.run('SETRANGE', 'k', 510, 'across');
  replica.run('APPEND', 'k', '!');
  for (const each of [replica, restored(replica)]) {
    const replies = [
      each.ask('GET', 'k'),
      each.ask('MGET', 'k'),
      each.ask('GETRANGE', 'k', 509, 513),
      each.ask('TYPE', 'k'),
      each.run('TTL', 'k'),
    ];
    expect(replies).toEqual([text, [text], '\0acro', 'string', 100]);
    expect([each.ask('BITPOS', 'copy', 1), each.digest]).toEqual([80_001, replica.digest]);
    expect([each.run('LLEN', 'k'), each.run('INCR', 'k')]).toEqual([
      expect.stringContaining('WRONGTYPE'),
      expect.stringContaining('not an integer'),
    ]);
  }
  expect(replica.run('DELEX', 'k', 'IFEQ', text)).toBe(1);
});
