import { expect, test } from 'vitest';
import { textOf } from '../docs/blocks.js';
import { outputOf } from './run-example.js';

test('the quickstart is no longer than 25 lines', () => {
  expect(textOf('examples/quickstart/src/main.ts').trimEnd().split('\n').length).toBeLessThanOrEqual(25);
});

test('the quickstart prints the totals that three nodes agree on, and exits', async () => {
  expect(await outputOf('quickstart')).toBe('a adds 2: 2\nb adds 3: 5\nc reads : 5\n');
});
