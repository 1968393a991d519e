import { colocated, counts } from '@synod/core';
import { expect, test } from 'vitest';
import { counters } from '../../support/counters.js';
import { findingsIn } from '../../support/findings.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

test('a replacement is advised only while the voters that have their data are an election quorum', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  const cluster = new VirtualCluster({ topology: colocated(nodes), parts: [counters] }).startAll();
  expect(cluster.outcome(cluster.node('a').members.change$({ quorums: counts({ phase1: 4, phase2: 2 }) }))).not.toBeInstanceOf(Error);
  const { leader } = cluster.run(3000).node('a').status().groups.counters!;
  const [first, second] = nodes.filter((node) => node !== leader) as [string, string];
  const volume = cluster.storages.get(second)!;
  const replaceFirst = [{ code: 'NO_VOTE', nodes: [first], advice: expect.stringContaining('members replace') }];

  cluster.wipe(first).startAll([first]);
  expect(findingsIn(cluster.run(5000))).toMatchObject(replaceFirst);
  cluster.wipe(second).startAll([second]);
  for (const ms of [5000, 60_000])
    expect(findingsIn(cluster.run(ms))).toMatchObject([{ code: 'ELECTION_QUORUM_LOST', step: 'RETURN_DATA', nodes: [first, second] }]);

  cluster.crash(second).storages.set(second, volume);
  expect(findingsIn(cluster.startAll([second]).run(5000))).toMatchObject(replaceFirst);
});
