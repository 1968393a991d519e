import { colocated, multiPaxos, replicated } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const MAX_STALENESS_MS = 1500;

test.each([
  { member: 'a member of three', nodes: ['a', 'b', 'c'], parts: [] },
  { member: 'a member of five', nodes: ['a', 'b', 'c', 'd', 'e'], parts: [] },
  { member: 'a member that may not lead', nodes: ['a', 'b', 'c'], parts: [election(() => ['a', 'b'])] },
])('$member that is cut only from the leader keeps its replica current through another member', async ({ nodes, parts }) => {
  const counter = replicated({ protocol: multiPaxos(), initial: { count: 0 }, commands: { add: (value) => ++value.count } }, ...parts);
  const cluster = new VirtualCluster({ topology: colocated(nodes), parts: [counter], network: { ...calm, delay: always(1) } }).startAll();
  const leader = cluster.leader();
  const cut = nodes.findLast((node) => node !== leader) as string;
  const applied = (node: string): unknown => Object.values(cluster.node(node).status().groups)[0]?.applied;
  cluster.network.sever([
    [leader, cut],
    [cut, leader],
  ]);
  // The longest pause lets the group become idle.
  for (const pauseMs of [0, 700, 3000, 20_000]) {
    cluster.run(pauseMs);
    await cluster.settle(cluster.node(leader).of(counter).add());
    cluster.run(MAX_STALENESS_MS);
    expect([applied(cut), cluster.leader()]).toEqual([applied(leader), leader]);
  }
});
