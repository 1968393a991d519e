import { expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { outputOf, startExample } from './run-example.js';

test('the example passes ten histories, and a second process reproduces their traces', async () => {
  const output = await outputOf('simulation');
  expect(output.match(/passed, \d+ operations/g)).toHaveLength(10);
  const again = startExample('simulation');
  const compared = byTier(2, 10);
  await again.prints(new RegExp(`^seed ${compared}: .*\\n`, 'm'));
  expect(again.output.split('\n', compared)).toEqual(output.split('\n', compared));
});
