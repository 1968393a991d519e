import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

const FIGURE = /([a-z+]+) ([\d.]+) µs/g;

test('for each layout, the example derives the throughput bound from the CPU time of the busiest process', async () => {
  const stdout = await outputOf('scale', '0.01');
  expect([...stdout.matchAll(/(\d) processes:/g)].map(([, count]) => count)).toEqual(['3', '5', '7', '9']);
  const measured = [...stdout.matchAll(/a (write|read): (.*); bound: ([\d,]+) a second/g)];
  expect(measured.map(([, kind]) => kind)).toEqual(Array.from({ length: 4 }, () => ['write', 'read']).flat());
  for (const [, , costs, bound] of measured) {
    const busiest = Math.max(...[...costs!.matchAll(FIGURE)].map(([, , µs]) => Number(µs)));
    expect(Number(bound!.replaceAll(',', '')) / (1e6 / busiest)).toBeCloseTo(1, 0);
  }
});
