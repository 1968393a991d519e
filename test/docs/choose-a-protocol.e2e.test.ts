import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

test('npm run compare -- --nats measures both protocols over a NATS server, and exits', async () => {
  const program = fileURLToPath(new URL('../simulator/dist/compare.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, '--nats', '--seconds', '0.3']);
  const [table = '', legend] = stdout.trim().split('\n\n');
  const rows = table.split('\n').slice(1);
  expect(legend).toMatch(/^commands +\w/m);
  expect(rows.map((row) => row.trim().split(/ +/).slice(0, 2))).toEqual([
    ['3', 'speculativePaxos'],
    ['3', 'multiPaxos'],
  ]);
  expect(stdout).not.toContain('NaN');
});
