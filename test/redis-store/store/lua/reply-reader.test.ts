import { expect, test } from 'vitest';
import { toResp } from '../../../../packages/redis-store/src/server/resp-encoder.js';
import { call, Replica } from '../../support/store.js';

/** The transpiler leaves a script that names `setmetatable` to the interpreter. */
const PATHS = ['', 'local _ = setmetatable '];

const inFormat = (format: number): Replica => {
  const replica = new Replica();
  replica.machine.legacyReplay.setFormat(format);
  return replica;
};

test.each([
  ['{double = 1.5}', '$3 1.5', ',1.5'],
  ['{double = -math.huge}', '$4 -inf', ',-inf'],
  ['{big_number = "12\\n34"}', '$5 12 34', '(12 34'],
  ['{verbatim_string = {format = "md", string = "hi"}}', '$2 hi', '=6 md :hi'],
  ['{map = {a = {double = 2}}}', '*2 $1 a $1 2', '%1 $1 a ,2'],
  ['{1, {set = {a = true}}}', '*2 :1 *1 $1 a', '*2 :1 ~1 $1 a'],
  ['{ok = "first", double = 1}', '+first', '+first'],
  ['{7, double = "1", map = 1, verbatim_string = {}}', '*1 :7', '*1 :7'],
])('a script that returns %s replies %s in RESP2, and %s in RESP3', (value, ...expected) => {
  for (const path of PATHS) {
    const [reply] = inFormat(12).runAll(call('EVAL', `${path}return ${value}`, 0));
    expect(([2, 3] as const).map((protocol) => toResp(reply!, protocol).replaceAll('\r\n', ' ').trim())).toEqual(expected);
  }
});

test.each(PATHS)('below format 12, such tables are empty arrays (%j)', (path) => {
  expect(inFormat(11).run('EVAL', `${path}return {{double = 1.5}, {map = {a = 1}}}`, 0)).toEqual([[], []]);
});

test.each([
  [11, 'ERR reply too large, ask for less at a time; nothing happened'],
  [12, "ERR the script's reply is too large: it may have 4 MiB and 1000000 elements; nothing happened"],
])('in format %i, a script whose reply is too large is rolled back', (format, error) => {
  for (const path of PATHS) {
    const replica = inFormat(format);
    const script = `${path}redis.call('SET', 'k', 1) local s = ARGV[1] return {s, s, s, s, s}`;
    expect([replica.run('EVAL', script, 0, 'x'.repeat(1e6)), replica.run('GET', 'k')]).toEqual([`(error) ${error}`, null]);
  }
});
