import { expect, test } from 'vitest';
import { textOf } from '../docs/blocks.js';

test('the quickstart is no longer than 25 lines', () => {
  expect(textOf('examples/quickstart/src/main.ts').trimEnd().split('\n').length).toBeLessThanOrEqual(25);
});
