import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example passes under all faults, reaches its coverage goals, and catches each planted bug', async () => {
  const stdout = await outputOf('custom-protocol');
  expect(stdout.match(/^seed \d+: passed/gm)).toHaveLength(10);
  expect(stdout).toMatch(/^read written back: [1-9]\d* times\nwrite overtaken: [1-9]\d* times\n/m);
  expect(stdout.match(/^\w+: TagOrder does not hold: /gm)).toHaveLength(2);
});
