import { colocated, multiPaxos, topology } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { costlyCounter, LoadedCluster } from '../support/loaded-cluster.js';

/** Starts three nodes. Every replica runs the commands, as in format 11, but they take time only on those in `slow`. */
const start = async (members = colocated(['a', 'b', 'c'])) => {
  const slow = new Set<string>();
  const cluster = new LoadedCluster({
    part: (spend, id) => costlyCounter((ms) => slow.has(id) && spend(ms), multiPaxos({ format: 11 })),
    clients: 30,
    topology: members,
  });
  const add: Parameters<typeof cluster.call>[0] = (node, part) => node.of(part).add({ costMs: 40 }, { deadline: 60_000 });
  await cluster.warmUp(add);
  await cluster.runAsync(3000);
  const { nodes } = cluster.topology;
  return { cluster, slow, add, nodes, ready: () => nodes.filter((id) => whyNotReady(cluster.node(id).status()) === undefined) };
};

test('one node stays ready while all replicas execute a burst of unexpectedly slow commands', async () => {
  const { cluster, slow, add, nodes, ready } = await start();
  for (const id of nodes) slow.add(id);
  cluster.burst(90, add);
  const samples = Array.from({ length: 100 }, () => cluster.run(100) && ready());
  expect(Math.min(...samples.map(({ length }) => length))).toBe(1);
  expect(ready()).toEqual(nodes);
});

test('the replicas of a leader without a replica stay ready during such a burst', async () => {
  const replica = ['proposer', 'acceptor', 'learner'];
  const { cluster, slow, add, nodes, ready } = await start(topology({ a: ['leader', 'acceptor'], b: replica, c: replica }));
  slow.add('b').add('c');
  cluster.burst(90, add);
  cluster.run(2500);
  expect(cluster.node('b').status().groups.replicated?.catchingUp).toContain('it must still execute');
  expect(ready()).toEqual(nodes);
});

test('a follower that executes more slowly than the others is not ready until it has caught up', async () => {
  const { cluster, slow, add, nodes, ready } = await start();
  slow.add(cluster.follower());
  cluster.burst(90, add);
  cluster.run(2500);
  expect(ready()).toEqual(nodes.filter((id) => !slow.has(id)));
  cluster.run(4500);
  expect(ready()).toEqual(nodes);
});

test('after a restart of all nodes, none is ready until it has replayed its slow log', async () => {
  const { cluster, slow, add, nodes, ready } = await start();
  await cluster.offer({ perSecond: 50, seconds: 1 }, add);
  await cluster.drain();
  const appliedOn = (id: string): number => cluster.node(id).status().groups.replicated?.applied ?? 0;
  const end = appliedOn(cluster.leader());
  cluster.crash(...nodes);
  for (const id of nodes) slow.add(id);
  for (const id of nodes) cluster.start(id);
  const samples = Array.from({ length: 100 }, () => cluster.run(100) && ready().map(appliedOn));
  // The last few slots are known to be chosen only after the election.
  expect(Math.min(...samples.flat())).toBeGreaterThan(end - 10);
  expect([samples[20], ready()]).toEqual([[], nodes]);
});
