import { expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { startExample } from './run-example.js';

/** The process counts of the layouts that the test waits for before it stops the example. */
const LAYOUTS = byTier(['3'], ['3', '5', '7', '9']);
const FIGURE = /([a-z+]+) ([\d.]+) µs/g;

test('for each layout, the example derives the throughput bound from the CPU time of the busiest process', async () => {
  const example = startExample('topologies/scale/main.ts', '0.01');
  const throughLastLayout = new RegExp(`^.*?${LAYOUTS.at(-1)} processes:.*?a read: .*?\\n`, 's');
  await example.prints(throughLastLayout);
  const [stdout = ''] = throughLastLayout.exec(example.output) ?? [];
  expect([...stdout.matchAll(/(\d) processes:/g)].map(([, count]) => count)).toEqual(LAYOUTS);
  const measured = [...stdout.matchAll(/a (write|read): (.*); bound: ([\d,]+) a second/g)];
  expect(measured.map(([, kind]) => kind)).toEqual(LAYOUTS.flatMap(() => ['write', 'read']));
  for (const [, , costs, bound] of measured) {
    const busiest = Math.max(...[...costs!.matchAll(FIGURE)].map(([, , µs]) => Number(µs)));
    expect(Number(bound!.replaceAll(',', '')) / (1e6 / busiest)).toBeCloseTo(1, 0);
  }
});
