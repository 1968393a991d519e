import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the actor issues no ticket twice in a simulation with faults', async () => {
  expect(await outputOf('custom-actor/simulate.ts')).toMatch(/^passed: \d{3,} tickets, 0 duplicates\n$/);
});
