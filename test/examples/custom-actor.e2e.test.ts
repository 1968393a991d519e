import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const run = (file: string) =>
  promisify(execFile)(process.execPath, [fileURLToPath(new URL(`../../examples/custom-actor/dist/${file}`, import.meta.url))]);

test('the actor answers on both nodes, continues after a restart, and lets the process exit', async () => {
  const { stdout, stderr } = await run('main.js');
  expect(stdout).toBe('a-1\nb-1\na-2\n');
  expect(stderr).toContain('role tickets of group @actors failed: crash requested');
});

test('the actor issues no ticket twice in a simulation with faults', async () => {
  expect((await run('simulate.js')).stdout).toMatch(/^passed: \d{3,} tickets, 0 duplicates\n$/);
});
