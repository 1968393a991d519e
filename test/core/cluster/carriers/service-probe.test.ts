import { colocated, group, multiPaxos } from '@synod/core';
import { senderOf } from '@synod/core/transport';
import { whyNotReady } from '@synod/operator';
import { expect, test, vi } from 'vitest';

import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { counter, counters } from '../../../support/counters.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const withIdleClient = (members = ['a', 'b', 'c']): VirtualCluster =>
  new VirtualCluster({ topology: colocated(members), parts: [counters] }).startAll().startAll(['web']).run(1500);
const problemOf = (cluster: VirtualCluster): string | undefined => whyNotReady(cluster.node('web').status());

/** Runs for `ms`, and returns the number of frames that the client sent to each member. */
const pollsDuring = (cluster: VirtualCluster, ms: number): number[] => {
  const send = vi.spyOn(MemoryTransport.prototype, 'send');
  cluster.run(ms);
  const counts = cluster.topology.nodes.map(
    (node) => send.mock.calls.filter(([to, frame]) => senderOf(frame) === 'web' && to === node).length,
  );
  send.mockRestore();
  return counts;
};

test.each([
  [['a'], [12]],
  [
    ['a', 'b', 'c'],
    [4, 4, 4],
  ],
  [
    ['a', 'b', 'c', 'd', 'e'],
    [4, 4, 4, 4, 4],
  ],
])('an idle client polls the healthy members %j in rotation', (members, polls) => {
  expect(pollsDuring(withIdleClient(members), 12_000)).toEqual(polls);
});

test('a client polls all members while one is silent', () => {
  const cluster = withIdleClient();
  cluster.pause(cluster.follower(), 12_000);
  expect(pollsDuring(cluster.run(4000), 6000)).toEqual([6, 6, 6]);
  expect(pollsDuring(cluster.run(4000), 6000)).toEqual([2, 2, 2]);
});

test.each([0, 1000, 2000])('a client is ready for five unanswered polls and no longer, %i ms into a rotation', (offsetMs) => {
  const cluster = withIdleClient().run(offsetMs);
  for (const node of cluster.topology.nodes) cluster.pause(node, 60_000);
  for (let elapsed = 0; elapsed < 5000; elapsed += 250) expect(problemOf(cluster.run(250))).toBeUndefined();
  expect(problemOf(cluster.run(1000))).toMatch(/no member answers/);
});

test.each([0, 1000, 2000])('one poll reveals a problem that all members report, %i ms into a rotation', (offsetMs) => {
  const jobs = group('jobs', multiPaxos(), counter);
  const cluster = new VirtualCluster({ parts: [counters, jobs] })
    .startAll()
    .startAll(['web'], { parts: [counters] })
    .run(1500 + offsetMs);
  for (const node of cluster.topology.nodes) cluster.restart(node, { parts: [jobs] });
  expect(problemOf(cluster.run(1000))).toMatch(/does not have this group/);
});

test.each([0, 1000, 2000])('the rotation does not delay the report of a silent majority, %i ms into a rotation', (offsetMs) => {
  const cluster = withIdleClient().run(offsetMs);
  for (const node of ['a', 'b']) cluster.pause(node, 60_000);
  expect(problemOf(cluster.run(6000))).toMatch(/node c reports this group as unavailable/);
});
