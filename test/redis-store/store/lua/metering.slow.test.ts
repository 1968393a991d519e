import { expect, test } from 'vitest';
import { type Rules, withRules } from '../../../../packages/redis-store/src/store/behaviour-version.js';
import { STORE_COMMANDS } from '../../../../packages/redis-store/src/store/commands.js';
import { Databases } from '../../../../packages/redis-store/src/store/databases.js';
import {
  type Edition,
  FIFTH_EDITION,
  FOURTH_EDITION,
  THIRD_EDITION,
} from '../../../../packages/redis-store/src/store/lua/environment-versions.js';
import { Interpreter } from '../../../../packages/redis-store/src/store/lua/interpreter.js';
import { ScriptRunner } from '../../../../packages/redis-store/src/store/lua/script-runner.js';
import { plain } from '../../support/store.js';

const STEPS = 300_000;
const STOPPED = /more than 300000 steps/;

const runnerOf = (edition: Edition, isQuick = true): ScriptRunner =>
  new ScriptRunner(() => STORE_COMMANDS, { ...edition, isTranspiled: isQuick, steps: STEPS });
const [current, interpreted, released] = [runnerOf(FIFTH_EDITION), runnerOf(FIFTH_EDITION, false), runnerOf(THIRD_EDITION)];

const ARGS = ['a'.repeat(20_000), `${'a'.repeat(19_999)}b`, '0'.repeat(20_000), '/'.repeat(2_000)];

const run = (runner: ScriptRunner, source: string, rules: Rules = 3) => {
  const databases = new Databases();
  const reply = withRules(rules, () => runner.run({ source, keys: [], args: ARGS, readonly: false }, databases.at(0), databases));
  return { reply: plain(reply), steps: databases.scriptSteps };
};

const loop = (rounds: number, setup: string, body: string): string =>
  `local a, b, zeros, slashes = unpack(ARGV) local t = {} ${setup} for i = 1, ${rounds} do ${body} end return 'done'`;

const FILL = 'for i = 1, 3000 do t[i] = i end';

test.each<[setup: string, body: string]>([
  ['', 'local _ = a < b'],
  ['', "local _ = a .. 'x'"],
  ['', 'local _ = zeros + 1'],
  ['', 'a:upper()'],
  ['', 'a:reverse()'],
  ['', 'a:byte(1, 5000)'],
  ['', "('x'):rep(5000)"],
  ['', "string.format('%q', a)"],
  ['', "a:sub(1, 400):find(a:sub(1, 100) .. 'b', 1, true)"],
  ["local set = '[' .. zeros .. ']'", "('x'):find(set)"],
  ['', "('x'):gsub('x', zeros)"],
  ['', 'redis.error_reply(a)'],
  ['', 'pcall(error)'],
  ['', 'coroutine.wrap(function() for j = 1, 900 do end end)()'],
  ['', 'cjson.encode(slashes)'],
  ['', 'cmsgpack.pack(a)'],
  ['', 'bit.bor(zeros)'],
  ["local source = '--' .. a", 'loadstring(source)'],
  [FILL, 'table.maxn(t)'],
  [`${FILL} for i = 1, 3000 do t[i] = nil end setmetatable(t, nil)`, 'next(t)'],
  ['for i = 1, 5 do t[i] = a .. i end', 'table.sort(t)'],
])('a script pays for the work within operators and library functions: %s %s', (setup, body) => {
  // The instructions of the loop alone would fit many times.
  for (const runner of [current, interpreted]) {
    expect(run(runner, loop(1, setup, body)).reply).toBe('done');
    expect(run(runner, loop(4_000, setup, body)).reply).toMatch(STOPPED);
  }
});

test.each([
  ['a pattern that backtracks', "return string.find(('a'):rep(30), ('a*'):rep(20) .. 'b')"],
  ['moving the elements of a table', loop(5_000, '', 'table.insert(t, 1, i)')],
])('a script pays for %s', (_, script) => {
  for (const runner of [current, interpreted]) expect(run(runner, script).reply).toMatch(STOPPED);
});

test('appending as many elements to a table fits the budget', () => {
  for (const runner of [current, interpreted]) expect(run(runner, loop(5_000, '', 'table.insert(t, #t + 1, i)')).reply).toBe('done');
});

test('old log entries do not pay for it', () => {
  const script = loop(500, FILL, 'table.maxn(t)');
  expect([run(released, script, 1).reply, run(current, script).reply]).toEqual(['done', expect.stringMatching(STOPPED)]);
});

test('version 2 of the rules, which parses the arguments of `bit` in JavaScript, also pays for their length', () => {
  expect(run(runnerOf(FOURTH_EDITION), loop(4_000, '', 'bit.bor(zeros)'), 2).reply).toMatch(STOPPED);
});

test('walking through a long string costs its length once', () => {
  const script =
    "local at, n = 1, 0 while true do at = ARGV[1]:find('aaaaaaaaaa', at, true) if not at then return n end at, n = at + 10, n + 1 end";
  for (const runner of [current, interpreted]) expect(run(runner, script).reply).toBe(2_000);
});

test('a string is not mistaken for a collected one at the same address', () => {
  const script = "for i = 1000, 1400 do if (ARGV[1]:sub(1, 900) .. i):match('%d+', 900) ~= tostring(i) then return i end end return 'done'";
  expect(run(interpreted, script).reply).toBe('done');
});

test('the count does not depend on earlier scripts or on cached compilations', () => {
  const script = loop(20, FILL, 'table.maxn(t) t[{}] = a .. i');
  const first = run(runnerOf(FIFTH_EDITION), script);
  run(current, loop(1e9, '', 't[i] = a .. i'));
  expect([run(current, script), run(current, script)]).toEqual([first, first]);
  expect(first.reply).toBe('done');
});

test('taking and restoring an image uses no fuel', () => {
  const lua = new Interpreter({}, '', FIFTH_EDITION.texts);
  const image = lua.run(STEPS, () => lua.snapshotMemory());
  const again = lua.run(STEPS, () => lua.snapshotMemory(), image);
  expect(again.data.equals(image.data)).toBe(true);
});

test('SCRIPT LOAD is stopped if compiling takes too long', () => {
  expect(plain(current.checkSyntax(`--${'x'.repeat(4 << 20)}`, new Databases()) ?? null)).toMatch(STOPPED);
});
