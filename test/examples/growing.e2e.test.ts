import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../../examples/growing/dist/main.js', import.meta.url));

test('one node becomes five and all five are exchanged, and no addition is refused or lost', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [program], { timeout: 480_000 });
  const lines = stdout.trimEnd().split('\n');
  expect(lines.map((line) => line.replace(/:.*/, '')).slice(0, 8)).toEqual([
    ...['a b', 'a b c', 'a b c d e', 'b c d e v', 'c d e v w', 'd e v w x', 'e v w x y', 'v w x y z'],
  ]);
  const [, added, counted] = /^(\d+) were added, and the new nodes count (\d+)$/.exec(lines[8] ?? '') ?? [];
  expect(counted).toBe(added);
  expect(Number(added)).toBeGreaterThan(0);
});
