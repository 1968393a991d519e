import { colocated, group, multiPaxos } from '@synod/core';
import { allFaults, rough, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { ownAcceptor } from '../../../../../examples/dependency-injection/src/own-acceptor.js';
import { newEra } from '../../../../simulator/src/changing-members.js';
import { fastPaxos } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import { changingLeasedListOn } from '../../../../simulator/src/subjects/leased-lists.js';
import { counter } from '../../../../support/counters.js';
import { seeds } from '../../../../support/tier.js';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

test("the manual's acceptor keeps every invariant under faults, with leases and membership changes", () => {
  const subject = changingLeasedListOn(colocated(['a', 'b', 'c']), () => [ownAcceptor]);
  const runs = seeds(1, 40).map((seed) => simulate({ ...subject, seed, faults: allFaults, network: rough }));
  for (const { verdict } of runs) expect(verdict).toEqual({ verdict: 'passed' });
  for (const name of ['read by lease', newEra.name])
    expect(
      runs.some(({ coverage }) => coverage[name]),
      name,
    ).toBe(true);
});

test.each([
  ['Multi-Paxos', multiPaxos],
  ['Fast Paxos', fastPaxos],
])("under %s, a replaced node with the manual's acceptor helps to elect a leader", async (_, protocol) => {
  const counters = group('counters', protocol(), counter, ownAcceptor);
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const [leader, replaced] = [cluster.leader(), cluster.follower()];
  expect(cluster.outcome(cluster.node(leader).of(counters).submit$({ add: 2 }))).toBe(2);
  cluster.wipe(replaced).start(replaced);
  await cluster.settle(cluster.node(leader).members.change({ replace: [replaced] }));
  cluster.crash(leader);
  expect(cluster.outcome(cluster.node(replaced).of(counters).submit$({ add: 3 }))).toBe(5);
});
