import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { byTier } from '../../../support/tier.js';

const urlOf = (file: string): string =>
  JSON.stringify(new URL(`../../../../packages/redis-store/dist/store/${file}`, import.meta.url).href);

const PROGRAM = `
  const { KeyValueMachine } = await import(${urlOf('key-value-machine.js')});
  const { COMMAND_OF_OP } = await import(${urlOf('commands.js')});
  const errors = JSON.parse(process.argv[1]).map(([format, op, script]) => {
    const machine = new KeyValueMachine();
    machine.legacyReplay.setFormat(format);
    return machine.apply([{ command: COMMAND_OF_OP[op], args: [script, '0', 'x'.repeat(1e6)] }], { index: 1, time: 1 })[0].error;
  });
  console.log(JSON.stringify(errors));`;

/** The opcodes of EVAL under EPaxos, and in the log formats from 10 on. */
const [FIRST_EVAL, EVAL] = [54, 594];

const doubled = (leaf: string): string => `local t = ${leaf} for i = 1, 40 do t = {t, t} end`;
const repeated = (item: string, count: number): string => `local s, t = ${item}, {} for i = 1, ${count} do t[i] = s end`;
const MEMORY = 'more than the 12 MiB';

const SCRIPTS: readonly (readonly [format: number, op: number, script: string, error: string])[] = [
  [12, EVAL, `${repeated('{}', 1100)} local rows = {} for i = 1, 1100 do rows[i] = t end return rows`, '1000000 elements'],
  [12, EVAL, `${repeated('{ok = ARGV[1]}', 100_000)} return t`, '4 MiB'],
  [12, EVAL, `${doubled('ARGV[1]')} return cjson.encode(t)`, MEMORY],
  [12, EVAL, `${repeated('ARGV[1]', 100)} return cmsgpack.pack(t)`, MEMORY],
  [12, EVAL, `${repeated('ARGV[1]', 100)} return struct.pack(string.rep('s', 100), unpack(t))`, MEMORY],
  [12, EVAL, `return ARGV[1]:gsub('.+', string.rep('%0', 1000))`, MEMORY],
  [12, EVAL, `${repeated('ARGV[1]', 3000)} return redis.call('RPUSH', 'list', unpack(t))`, 'more than 32 MiB'],
  [12, EVAL, `local t = {} t[1] = t cjson.encode_max_depth(1e6) return cjson.encode(t)`, 'excessive depth (1001)'],
  [11, EVAL, `return cmsgpack.unpack('\\221\\0\\30\\132\\128' .. string.rep('\\144', 2e6))`, MEMORY],
  [11, EVAL, `${repeated('{ok = ARGV[1]}', 100_000)} return t`, 'reply too large'],
  [11, byTier(FIRST_EVAL, EVAL), `${doubled('{}')} return t`, 'steps'],
  [11, FIRST_EVAL, `return ARGV[1]:gsub('.+', string.rep('%0', 1000))`, MEMORY],
  [11, FIRST_EVAL, `${repeated('ARGV[1]:sub(1, 1e5)', 3000)} return cjson.encode(t)`, 'not enough memory'],
  [11, FIRST_EVAL, `${repeated('ARGV[1]:sub(1, 1e5)', 3000)} return redis.call('MGET', unpack(t))`, 'steps'],
];

test('scripts that expand a small value fail at a limit within a small heap, also where code generation is disallowed', () => {
  const flags = ['--max-old-space-size=160', '--disallow-code-generation-from-strings', '--input-type=module'];
  const errors: unknown = JSON.parse(
    execFileSync(process.execPath, [...flags, '-e', PROGRAM, JSON.stringify(SCRIPTS)], { encoding: 'utf8' }),
  );
  expect(errors).toEqual(SCRIPTS.map(([, , , error]) => expect.stringContaining(error)));
});
