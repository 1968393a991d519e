import { expect, test } from 'vitest';
import { follow } from '../../../support/follow.js';
import { type Count, type Registers, startRegisters } from './registers.js';

/** Returns a value whose encoding changes when it is decoded and encoded again, because objects order integer keys first. */
const outOfOrder = (): Count =>
  new Map([
    ['b', 1],
    ['1', 2],
  ]) as never;

test.each([
  ['a read', (registers: Registers) => registers.client('b').read$('k')],
  ['setOnce() on a key with a value', (registers: Registers) => registers.client('b').setOnce$('k', { n: 7 })],
  ['a change that returns its argument', (registers: Registers) => registers.client('b').change$('k', (state) => state)],
])('%s keeps the version, so the last writer can still compare and set', (_, ask) => {
  const registers = startRegisters();
  const client = registers.client('a');
  const wrote = follow(client.change$('k', outOfOrder));
  registers.run(500);
  const { version } = wrote.value as { version: number };
  const asked = follow(ask(registers));
  registers.run(500);
  expect(asked.value).toMatchObject({ version });
  const set = follow(client.compareAndSet$('k', version, { n: 1 }));
  registers.run(500);
  expect(set.value).toMatchObject({ value: { n: 1 } });
});
