import { expect, test } from 'vitest';
import { DEPLOYMENTS } from '../../examples/topologies/src/deployments.js';
import { outputOf, startExample } from './run-example.js';

// `copiedExamplesSuite` runs the deployment `apart`.
test('read-replicas survives its tolerated failures, and every replica answers a local query', async () => {
  const stdout = await outputOf('topologies', 'read-replicas');
  expect(stdout).toMatch(/counted to 5\nkilled ([abc]), r2; the leader is (?!\1)[abc]\n.* to 10\nrestarted .*\n.* to 15\n/);
  const learners = ['a', 'b', 'c', 'r1', 'r2'];
  expect(stdout).toContain(`caught up: ${learners.join(', ')}\n`);
  for (const id of learners) expect(stdout).toContain(`\n${id} reads 15 from its own replica\n`);
});

test('the help lists every deployment, and an unknown name is refused', async () => {
  const help = await outputOf('topologies', '--help');
  for (const name of Object.keys(DEPLOYMENTS)) expect(help).toMatch(new RegExp(`^ {2}${name} `, 'm'));
  expect(await startExample('topologies', 'appart').ending()).toEqual([2, expect.stringContaining('found "appart"; expected one of')]);
});
