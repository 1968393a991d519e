import { expect, test } from 'vitest';
import { commandForFormat, RULES_3_FORMAT, TYPES_FORMAT } from '../../support/old-commands.js';
import { call, plain, Replica } from '../../support/store.js';

test("Sidekiq's histogram of 16-bit counters saturates, and keeps its expiry time", () => {
  const replica = new Replica();
  expect(replica.run('BITFIELD', 'h', 'OVERFLOW', 'SAT', 'INCRBY', 'u16', '#0', 40, 'INCRBY', 'u16', '#3', 2)).toEqual([40, 2]);
  replica.run('EXPIRE', 'h', 100);
  expect(replica.run('BITFIELD', 'h', 'OVERFLOW', 'SAT', 'INCRBY', 'u16', '#0', 70_000)).toEqual([65_535]);
  expect(replica.run('BITFIELD_RO', 'h', 'GET', 'u16', '#0', 'GET', 'u16', '#3', 'GET', 'u16', '#25')).toEqual([65_535, 2, 0]);
  expect([replica.run('STRLEN', 'h'), replica.run('TTL', 'h')]).toEqual([8, 100]);
});

test('a field beyond the max size of a value fails the whole command', () => {
  const replica = new Replica();
  expect(replica.run('BITFIELD', 'k', 'SET', 'u8', 0, 1, 'SET', 'u8', `#${4 << 20}`, 1)).toContain('exceeds maximum allowed size');
  expect(replica.run('EXISTS', 'k')).toBe(0);
});

test('a script can call BITFIELD only from log format 10 on', () => {
  const script = call('EVAL', "local reply = redis.pcall('BITFIELD', 'k', 'INCRBY', 'u8', 0, 7) return reply.err or reply", 0);
  const replyAt = (format: number) => plain(new Replica().runAll({ ...script, command: commandForFormat(script.command, format) })[0]!);
  for (const format of [TYPES_FORMAT, RULES_3_FORMAT - 1]) expect(replyAt(format)).toBe('ERR Unknown Redis command called from script');
  expect(replyAt(RULES_3_FORMAT)).toEqual([7]);
});
