import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const PROGRAM = `
import { setTimeout } from 'node:timers/promises';
import { replicated } from '@synod/core';
import { testValue } from '@synod/core/testing';

const { promise: written, resolve } = Promise.withResolvers();
const addLater = async (items) => items.push(await 1);
const addInTimer = (items) => globalThis.setTimeout(() => items.push(resolve()));
const value = testValue(replicated({
  initial: { items: [] },
  commands: { add: ({ items }) => void addInTimer(items), addAsync: ({ items }) => void addLater(items) },
  reads: { count: ({ items }) => items.length },
}));
await value.add();
await value.add();
try {
  await value.addAsync();
} catch (error) {
  console.log(error.code);
}
await written;
await setTimeout();
console.log(await value.count());
Promise.reject(new Error('a bug of the application'));
`;

test('a write from a callback that outlives its command is logged once for each place, and only other unhandled errors end the process', () => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', PROGRAM], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect({ status, stdout }).toEqual({ status: 1, stdout: 'COMMAND_THREW\n0\n' });
  expect(stderr.match(/changed outside a command|Error: a bug of the application$/gm)).toEqual([
    'changed outside a command',
    'changed outside a command',
    'Error: a bug of the application',
  ]);
});
