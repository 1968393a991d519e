import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';

test('npm run soak cycles through protocols until it reaches its limit', async () => {
  const program = fileURLToPath(new URL('../simulator/dist/soak.js', import.meta.url));
  const args = ['--seeds', '3', '--duration', '1', '--mutants', 'no', '--json', '--out', await directory()];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program, ...args]);
  expect(JSON.parse(stdout.trimEnd().split('\n').at(-1)!)).toMatchObject({ runs: 3, violations: 0, undecided: 0 });
  const protocols = [...stderr.matchAll(/^seeds \d+ to \d+, ([\w-]+):/gm)].map(([, protocol]) => protocol);
  expect(new Set(protocols).size).toBe(3);
});
