import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { freePorts } from '../support/machine.js';

const fileOf = (program: string) => fileURLToPath(new URL(`../../examples/custom-transport/dist/${program}`, import.meta.url));
const run = async (...args: readonly string[]) => (await promisify(execFile)(process.execPath, args, { timeout: 200_000 })).stdout;

test('the example prints what three nodes agree on, and ends by itself', async () => {
  const ports = await freePorts(3);
  expect(await run(fileOf('main.js'), ...ports.map(String))).toBe('a adds 2      : 2\nthe shop adds 3: 5\n');
});

test('its conformance suite runs without a library for tests', async () => {
  const told = await run('--test', '--test-reporter=tap', '--test-name-pattern=brings it the replies', fileOf('testing/main.js'));
  expect(told).toMatch(/^# fail 0$/m);
  expect(told).toMatch(/ok \d+ - accepts a client without a port, and delivers replies to it/);
});
