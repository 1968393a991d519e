import { expect, test } from 'vitest';
import { outputOf, startExample } from './run-example.js';

test('the actor answers on both nodes, continues after a restart, and lets the process exit', async () => {
  const example = startExample('custom-actor');
  expect(await example.code).toBe(0);
  expect(example.output.match(/^[ab]-\d+$/gm)).toEqual(['a-1', 'b-1', 'a-2']);
  expect(example.output).toContain('role tickets of group @actors failed: crash requested');
});

test('the actor issues no ticket twice in a simulation with faults', async () => {
  expect(await outputOf('custom-actor/simulate.js')).toMatch(/^passed: \d{3,} tickets, 0 duplicates\n$/);
});
