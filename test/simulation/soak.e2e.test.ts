import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';

test('npm run soak cycles through protocols and cluster sizes until it reaches its limit', async () => {
  const program = fileURLToPath(new URL('../simulator/dist/soak.js', import.meta.url));
  const args = ['--seeds', '6', '--duration', '1', '--mutants', 'no', '--json', '--out', await directory()];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args]);
  expect(JSON.parse(stdout.trimEnd().split('\n').at(-1)!)).toMatchObject({ runs: 6, violations: 0, undecided: 0 });
  const shares = [...stderr.matchAll(/^seeds \d+ to \d+, ([\w-]+), nodes (\d+):/gm)];
  expect(new Set(shares.map(([, protocol]) => protocol)).size).toBe(6);
  expect(shares.map(([, , nodes]) => nodes).sort()).toEqual(['1', '2', '3', '4', '5', '7']);
});

test('npm run soak -- --liveness adds up the histories of its processes', async () => {
  const program = fileURLToPath(new URL('../simulator/dist/soak.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, '--liveness', '--seed', '3', '--seeds', '2']);
  expect(stdout).toMatch(/^2 histories, \d+ calls checked, \d+ CPU seconds: 0 failed$/m);
});
