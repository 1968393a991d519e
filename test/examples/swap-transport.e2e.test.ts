import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example swaps TCP for NATS, and prints its checked writes and longest pause', async () => {
  expect(await outputOf('swap-transport')).toMatch(/^(step \d: .*\n){3}checked \d{3,} writes: none failed.*\nlongest pause: \d+ ms\n$/);
});
