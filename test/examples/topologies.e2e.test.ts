import { describe, expect, test } from 'vitest';
import { DEPLOYMENTS } from '../../examples/topologies/src/deployments.js';
import { outputOf, startExample } from './run-example.js';

describe('processes over ZeroMQ, with their data in files,', () => {
  const deployed: readonly [name: string, killed: RegExp, learners: string][] = [
    ['apart', /^ +[\d.]+ s {2}(l1|l2), a3, s2 killed \(SIGKILL\): \1 led$/m, 's1, s2'],
    ['read-replicas', /^ +[\d.]+ s {2}([abc]), r2 killed \(SIGKILL\): \1 led$/m, 'a, b, c, r1, r2'],
  ];
  test.each(deployed)('survive the tolerated failures of %s, and restarted nodes catch up', async (name, killed, learners) => {
    const stdout = await outputOf('topologies', name);
    expect(stdout).toContain('a client node outside the topology has added 1 5 times: 5\n');
    const [, leader] = killed.exec(stdout) ?? [];
    const [, next] = /has added 1 5 times more: 10; (\w+) leads\n/.exec(stdout) ?? [];
    expect([leader, next]).toEqual([expect.any(String), expect.any(String)]);
    expect(next).not.toBe(leader);
    expect(stdout).toContain(`and 5 times more: 15; every learner has executed that: ${learners}\n`);
    if (name === 'read-replicas') expect(stdout).toContain('queried on their local replicas, a, b, c, r1, r2 answer 15\n');
  });
});

test('the help lists every deployment, and an unknown name is refused', async () => {
  const help = await outputOf('topologies', '--help');
  for (const name of Object.keys(DEPLOYMENTS)) expect(help).toMatch(new RegExp(`^ {2}${name} `, 'm'));
  expect(await startExample('topologies', 'appart').ending()).toEqual([2, expect.stringContaining('found "appart"; expected one of')]);
});
