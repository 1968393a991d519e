import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { Program } from '../support/program.js';

const atOldPath = (name: string, ...args: readonly string[]): Program =>
  new Program([process.execPath, fileURLToPath(new URL(`../../examples/kv/dist/${name}.js`, import.meta.url)), ...args], {});

test.each([
  ['main', 'node', 'Runs one node'],
  ['start', 'start', 'Starts all nodes'],
  ['members', 'members', 'Shows and changes the members'],
  ['cli', 'cli', 'Sends one command'],
  ['demo', 'demo', 'Shows that the store loses nothing'],
])('examples/kv/dist/%s.js runs the moved program, and prints its new command', async (name, command, does) => {
  const [code, output] = await atOldPath(name, '--help').ending();
  expect([code, output]).toEqual([0, expect.stringContaining(does)]);
  expect(output).toContain(`"npx @synod/redis-store ${command}"`);
});

test('a program at its old path exits with the code of the moved program', async () => {
  const [code, output] = await atOldPath('main', '--node', 'stranger').ending();
  expect([code, output]).toEqual([2, expect.stringContaining('--node stranger: no such node')]);
});
