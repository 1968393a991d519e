import { expect, test } from 'vitest';
import { outputOf, startExample } from './run-example.js';

test('the example passes ten histories, and a second process reproduces their traces', async () => {
  const output = await outputOf('simulation');
  expect(output.match(/passed, \d+ operations/g)).toHaveLength(10);
  const again = startExample('simulation');
  await again.prints(/^seed 2: .*\n/m);
  expect(again.output.split('\n', 2)).toEqual(output.split('\n', 2));
});
