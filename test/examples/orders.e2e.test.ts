import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('an order is charged once although its node is killed during the payment, and an unpaid order expires', async () => {
  const output = await outputOf('orders');
  const keys = [...output.matchAll(/idempotency key (\w+)/g)].map(([, key]) => key);
  expect(keys.length).toBeGreaterThan(1);
  expect(new Set(keys).size).toBe(1);
  for (const line of ['kill -9', 'order o-1 is paid', 'order o-2 is expired', 'charges at the payment provider: 1'])
    expect(output).toContain(line);
});
