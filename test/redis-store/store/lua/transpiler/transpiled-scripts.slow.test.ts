import { createRequire } from 'node:module';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { afterAll, expect, test, vi } from 'vitest';
import { TranspiledScripts } from '../../../../../packages/redis-store/src/store/lua/transpiler/transpiled-scripts.js';
import { byTier, FIRST_SEED } from '../../../../support/tier.js';
import { Replica } from '../../../support/store.js';

const quick = vi.spyOn(TranspiledScripts.prototype, 'run');
afterAll(() => quick.mockRestore());

/** The script's reply and digest, transpiled if possible, and interpreted. A script that names `_G` is always interpreted. */
const bothWays = (script: string): readonly [quickly: unknown, inLua: unknown, isQuick: boolean] => {
  const [one, other] = [new Replica(), new Replica()];
  const run = (replica: Replica, text: string): unknown => {
    replica.run('RPUSH', 'list', 'a', 'b', 3, '');
    const answer = inspect(replica.run('EVAL', text, 2, 'key', 'list', 'some text', '12', '-0.5'), { depth: 9 });
    // Errors name the script.
    return [answer.replace(/script: \w{40}/, 'script'), replica.digest];
  };
  const calls = quick.mock.results.length;
  const quickly = run(one, script);
  const isQuick = quick.mock.results[calls]?.type === 'return';
  return [quickly, run(other, `local _ = _G ${script}`), isQuick];
};

const SCRIPTS = `
  return {KEYS, ARGV, #ARGV[1], KEYS[3]}
  return {1, 'a', 2.9, -2.9, true, false, {3}, nil, 4}
  return {1/0, -1/0, 7 % -3, -7 % 3, 5.5 % 2, 1e15, 123456789012, 0.1 + 0.2, 10 / 2}
  return {tostring(1e15), tostring(1e14), tostring(0.1), 1 .. '', -0 .. '', tostring(nil), tostring(true), 2^53 == 2^53 + 1}
  return {tonumber('10'), tonumber(' 5 '), tonumber('1e2'), tonumber('.5'), tonumber('5.'), tonumber('x'), tonumber(''), tonumber('1x'), '3' + 4, '2' * '3'}
  return {'a' < 'b', 'a' < 'B', '' < 'a', 'a\\0b' > 'a', 1 <= 1, 'x' == 1, nil == false}
  local a, b, c = (function() return 1, 2, 3 end)() return {a, b, c}
  local function f(...) return select('#', ...), ... end return {f(), f(nil, nil), (f(1, 2))}
  local function f(...) local t = {...} return #t end return {f(1, 2), f()}
  local function f() end return {f(), (f()), {f()}, #{f(), f()}}
  local t = {} for i = 1, 5 do t[i] = function() return i end end return {t[1](), t[5]()}
  local t = {} for i = 5, 1, -2 do t[#t + 1] = i end return t
  local i, t = 1, {} i, t[i] = i + 1, 20 return {i, t[1], t[2]}
  local s = '' for _, v in ipairs({1, 2, nil, 4}) do s = s .. v end return s
  local s = '' for w, n in string.gmatch('a=1, b=2', '(%w+)=(%w+)') do s = s .. n .. w end return s
  local n = 0 repeat local done = n == 3 n = n + 1 until done return n
  local n = 0 while true do n = n + 1 if n > 4 then break end end return n
  local x = 1 do local x = 2 x = 3 end return x
  local x = {a = {b = {}}} function x.a.b.c(n) return n + 1 end function x:d() return self.a.b.c(1) end return x:d()
  return {('abc'):sub(2), ('abc'):sub(-2, -2), ('abc'):sub(0), ('abc'):sub(5), ('Ab'):upper(), ('Ab'):lower(), ('abc'):len()}
  return {string.find('a.b', '.', 2, true), string.find('abc', 'b()'), string.match('k:12', ':(%d+)'), string.match('x', 'y')}
  return {false and 1, nil or 'x', 1 and 2, not nil, not 0, nil and 1 or 2, false == nil}
  return {tostring(math.max(-0, 0)), tostring(math.max(0, -0)), tostring(math.min(0, -0)), tostring(math.min(-0, 0))}
  return {math.floor(-1.5), math.ceil(1.2), math.max(1, 3, 2), math.min(4, 2), math.abs(-3)}
  return {unpack({1, 2, 3}, 2), unpack({1, 2, 3}, 2, 4), unpack({})}
  return {table.concat({1, 'b', 3}, '-'), table.concat({}), type({}), type(nil), type(type), type(cjson.null)}
  return {next({}), next({5}), next({x = 1})}
  return {pcall(function(a) return a, 2 end, 1)}
  return {pcall(function() error('no') end), pcall(redis.call, 'GET', 'list')}
  return {redis.call('SET', KEYS[1], 0.1), redis.call('GET', KEYS[1]), redis.call('GET', 'none'), redis.pcall('GET', 'list')}
  redis.call('SET', 'before', 1) redis.call('INCR', 'list')
  redis.call('SET', 'before', 1) local x = nil return x.y
  redis.call('SELECT', 2) redis.call('SET', 'before', 1) return #nil
  redis.call('SADD', 's', 1, 2, 3, 4, 5) return {redis.call('SPOP', 's'), redis.call('SRANDMEMBER', 's')}
  return {redis.status_reply('FINE'), redis.error_reply('no')}
  return redis.error_reply('MY own')
  return {ok = 'FINE', 1}
  return cjson.encode({1, {a = 1.5, b = 'x/"', c = true, d = cjson.null, e = {}}, 1e20})
  return cjson.encode(cjson.decode('{"z":1,"y":[],"x":{"q":null},"w":-1.5e3,"v":"\\\\u00e9","u":2,"t":3,"s":4,"r":5}'))
  return {cjson.decode('[1,[2,{"a":"b"}],null]')[2][2].a, pcall(cjson.decode, '[')}
  return {cmsgpack.unpack('\\147\\1\\163abc\\129\\161k\\192\\203\\63\\248\\0\\0\\0\\0\\0\\0\\208\\128')}
  local a = [[
long]] --[[ a comment
of two lines ]] return a .. "\\65\\n\\\\" -- the end
  return (redis.call('TIME'))[1] + 0
  local t = {1, 2, 3} t[2] = nil return {#t, t[3]}
  local t = {1, 2, 3} t[#t] = nil t[#t] = nil t[#t + 1] = 'x' return t
  local t = {[1] = 'a', [2] = 'b'} t[3] = 'c' return {#t, t}
  return 1 2
  break
  for i = 1, 2 do local f = function() break end end
  local function f(a,) end return 1
  local a = 1 local function f() a = 2 return 1 end return a + f()
  local i, t = 0, {} local function f() i = i + 1 return 'x' end t[i] = f() return t
  x = 1
  return y
  local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(150)
  for i = 1, 10000000 do end
  local s = string.rep and redis.sha1hex('x') for i = 1, 16 do s = s .. s end for i = 1, 10000 do local t = {[s] = i} end return #s
  local t = {} for i = 1, 10 do t = {t, t} end return t
  local t, n = {}, 0 for i = 1, 5000 do t[i] = i end for i = 1, 500 do for k in pairs(t) do n = n + k break end end return n
  local n = 0 local function f(...) for i = 1, 5000 do n = n + select('#', ...) end end f(unpack(redis.call('MGET', unpack(KEYS)))) return n
`;

test('transpiled scripts have the same replies and effects as interpreted ones', () => {
  let goQuickly = 0;
  const scripts = SCRIPTS.trim().split(/\n {2}(?=\S)/);
  for (const script of scripts) {
    const [quickly, inLua, isQuick] = bothWays(script);
    expect([script, quickly]).toEqual([script, inLua]);
    if (isQuick) goQuickly++;
  }
  expect(goQuickly).toBeGreaterThan(scripts.length * 0.6);
});

const SEVEN_THOUSAND = 'local t = {} for i = 1, 7000 do t[i] = pcall end';
const MEGABYTE = "local s = 'x' for i = 1, 20 do s = s .. s end local t = {} for i = 1, 5000 do t[i] = s end";

const TOO_LARGE: readonly (readonly [name: string, script: string])[] = [
  ['a long sum', `local a = 1 return a${' + a'.repeat(3000)}`],
  ['sums within sums', `local a = 1 return ${'('.repeat(40)}a${`${' + a'.repeat(100)})`.repeat(40)}`],
  ['a long chain of table lookups', `local a = {} a.a = a return #a${'.a'.repeat(5000)}`],
  ['many branches', `if false then ${'elseif false then '.repeat(5000)}end`],
  ['loops that never close', 'repeat '.repeat(15_000)],
  ['many locals', `${'do local a, b, c, d, e, f, g, h end '.repeat(30_000)}return 1`],
  ['pcall of pcall, and so on', `${SEVEN_THOUSAND} return (pcall(unpack(t)))`],
  ['many forwarded values', `${SEVEN_THOUSAND} local function f(n, ...) return n == 0 or f(n - 1, ...) end return f(90, unpack(t))`],
  ['a string of gigabytes', `${MEGABYTE} return #table.concat(t)`],
  ['JSON of gigabytes', `${MEGABYTE} return #cjson.encode(t)`],
  ['MessagePack of gigabytes', `${MEGABYTE} return #cmsgpack.pack(t)`],
  ['a command of gigabytes', `${MEGABYTE} return redis.call('RPUSH', 'list', unpack(t))`],
  ['a large unpack after an empty range', "unpack({}, 1e15, 0) local s = 'x' for i = 1, 31 do s = s .. s end return #s"],
  ['a repeated read of the first of many fields', "local t = {} for i = 1, 20000 do t['k' .. i] = i end for i = 1, 500 do next(t) end"],
];

test.each(TOO_LARGE)('%s falls back to the interpreter, whose limits are the same on every machine', (_, script) => {
  const [quickly, inLua, isQuick] = bothWays(script);
  expect(quickly).toEqual(inLua);
  expect(isQuick).toBe(false);
});

test('a script that repeats a large string thousands of times in its reply is stopped and rolled back', () => {
  const replica = new Replica();
  expect(replica.run('EVAL', `local _ = _G redis.call('SET', 'before', 1) ${MEGABYTE} return t`, 0)).toMatch(/4 MiB.*nothing happened/);
  expect(replica.ask('GET', 'before')).toBeNull();
});

test('the scripts that BullMQ runs for each job are transpiled', () => {
  const scripts: Readonly<Record<string, { readonly content: string }>> = createRequire(import.meta.url)('bullmq/dist/cjs/scripts');
  const translations = new TranspiledScripts(() => null);
  const names = ['addStandardJob', 'addDelayedJob', 'addPrioritizedJob', 'moveToActive', 'moveToFinished', 'extendLock'];
  expect(names.filter((name) => translations.get(scripts[name]!.content) === undefined)).toEqual([]);
});

const {
  number,
  text,
  test: condition,
  any,
} = fc.letrec<{ number: string; text: string; test: string; any: string }>((tie) => {
  const [one, other, words] = [tie('number'), tie('number'), tie('text')];
  const made = (template: string, ...parts: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
    fc.tuple(...parts).map((given) => template.replace(/\$(\d)/g, (_, at: string) => given[Number(at)]!));
  return {
    number: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom('n', 'm', '0', '1', '2', '7', '10', '0.5', '1e3', '-3', '#t', '#s', '#KEYS'),
      made('($0 $2 $1)', one, other, fc.constantFrom('+', '-', '*', '/', '%')),
      made('math.floor($0)', one),
      made('math.max($0, $1)', one, other),
      made('(tonumber($0) or $1)', words, one),
      made('-$0', one),
    ),
    text: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom('s', "''", "'a'", "'key:1'", 'ARGV[1]', 'ARGV[2]', 'KEYS[1]', "'10'", "'\\0\\255'"),
      made('($0 .. $1)', words, one),
      made(
        'string.sub($0, $1, $2)',
        words,
        one.map((each) => `math.floor(${each}) % 9`),
        fc.constantFrom('3', '-1', '-2'),
      ),
      made('tostring($0)', tie('any')),
      made(
        '$0:upper()',
        words.map((each) => `(${each})`),
      ),
      made("(redis.call('GET', 'k' .. #$0) or $0)", words),
    ),
    test: fc.oneof(
      { maxDepth: 3 },
      made('($0 $2 $1)', one, other, fc.constantFrom('<', '<=', '>', '>=', '==', '~=')),
      made('($0 $2 $1)', words, tie('text'), fc.constantFrom('<', '<=', '>', '>=', '==', '~=')),
      made('not $0', tie('any')),
      made('($0 $2 $1)', tie('test'), tie('test'), fc.constantFrom('and', 'or')),
    ),
    any: fc.oneof(one, words, tie('test'), fc.constant('nil'), made('($0 $2 $1)', tie('any'), tie('any'), fc.constantFrom('and', 'or'))),
  };
});

const { block } = fc.letrec<{ block: string; step: string }>((tie) => ({
  block: fc.array(tie('step'), { minLength: 1, maxLength: 4 }).map((steps) => steps.join(' ')),
  step: fc.oneof(
    { maxDepth: 3 },
    number.map((value) => `n = ${value}`),
    text.map((value) => `s = string.sub(${value}, 1, 30)`),
    fc.constantFrom('n, m = m, n', 't[#t] = nil', "m = redis.call('INCR', 'count')", 'local n = m', 'n, s = twice(n, s)'),
    any.map((value) => `t[#t + 1] = ${value}`),
    fc.tuple(text, any).map(([name, value]) => `o['f' .. ${name}] = ${value}`),
    fc.tuple(number, text).map(([name, value]) => `redis.call('SET', 'k' .. ${name}, ${value})`),
    fc.tuple(condition, tie('block'), tie('block')).map(([test, yes, no]) => `if ${test} then ${yes} else ${no} end`),
    tie('block').map((steps) => `for i = 1, 3 do ${steps} end`),
    tie('block').map((steps) => `for i, v in ipairs(t) do if i > 3 then break end s = tostring(v) ${steps} end`),
    tie('block').map((steps) => `do ${steps} end`),
    fc.constant('for k, v in pairs(o) do s = string.sub(s .. k, -20) end'),
  ),
}));

test('random scripts have the same replies and effects, transpiled or interpreted', async () => {
  let [all, quickly] = [0, 0];
  await fc.assert(
    fc.property(block, (steps) => {
      const script =
        `local n, m, s, t, o = 1, 2, 'x', {}, {} local function twice(a, b) return a * 2, b .. b end ${steps} ` +
        "return {n, m, s, t, cjson.encode(o), tostring(n), redis.call('DBSIZE')}";
      const [one, other, isQuick] = bothWays(script);
      all++;
      if (isQuick) quickly++;
      expect(one).toEqual(other);
    }),
    { seed: FIRST_SEED, numRuns: byTier(400, 1600) },
  );
  // The share varies more in a small sample.
  expect(quickly).toBeGreaterThan(all / byTier(3, 3));
});
