import { expect, test } from 'vitest';
import { DEPLOYMENTS } from '../../examples/topologies/src/deployments.js';
import { outputOf, startExample } from './run-example.js';

test('the help lists every deployment, and an unknown name is refused', async () => {
  const help = await outputOf('topologies', '--help');
  for (const name of Object.keys(DEPLOYMENTS)) expect(help).toMatch(new RegExp(`^ {2}${name} `, 'm'));
  expect(await startExample('topologies', 'appart').ending()).toEqual([2, expect.stringContaining('found "appart"; expected one of')]);
});
