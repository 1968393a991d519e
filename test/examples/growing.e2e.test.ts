import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('a cluster grows from one node to five and replaces all five, without refusing or losing a command', async () => {
  const stdout = await outputOf('topologies/growing.ts');
  const lines = stdout.trimEnd().split('\n');
  expect(lines.map((line) => line.replace(/:.*/, '')).slice(0, 8)).toEqual([
    ...['a b', 'a b c', 'a b c d e', 'b c d e v', 'c d e v w', 'd e v w x', 'e v w x y', 'v w x y z'],
  ]);
  const [, added, counted] = /^(\d+) were added, and the new nodes count (\d+)$/.exec(lines[8] ?? '') ?? [];
  expect(counted).toBe(added);
  expect(Number(added)).toBeGreaterThan(0);
});
