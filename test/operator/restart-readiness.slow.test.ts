import { colocated, multiPaxos, type Topology, topology } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { costlyCounter, LoadedCluster } from '../support/loaded-cluster.js';

const ALL = ['proposer', 'leader', 'acceptor', 'learner'];
const THREE = colocated(['a', 'b', 'c']);
const READ_REPLICA = topology({ a: ALL, b: ALL, c: ALL, x: ['proposer', 'learner'] });
const WITNESS = topology({ a: ALL, b: ALL, c: ['acceptor'] });

const start = async (members: Topology, protocol = multiPaxos) => {
  const cluster = new LoadedCluster({ part: (spend) => costlyCounter(spend, protocol()), topology: members, clients: 1 });
  const write = () => cluster.offer({ perSecond: 100, seconds: 0.4 }, (node, part) => node.of(part).add({ costMs: 0 }));
  const applied = (id: string): number => cluster.node(id).status().groups.replicated?.applied ?? 0;
  const isReady = (id: string): boolean => whyNotReady(cluster.node(id).status()) === undefined;
  /** Returns the position of a node at the first moment at which it is ready. */
  const appliedWhenReady = (id: string): number => {
    cluster.runUntil(() => isReady(id), 3000, 1);
    return applied(id);
  };
  await write();
  await cluster.drain();
  return { cluster, write, applied, isReady, appliedWhenReady };
};

test.each([
  ['a read replica', READ_REPLICA, multiPaxos],
  ['a read replica of Fast Paxos', READ_REPLICA, fastPaxos],
  ['a learner without a proposer', topology({ a: ALL, b: ALL, c: ALL, x: ['learner'] }), multiPaxos],
  ['a voter that never leads', topology({ a: ALL, b: ALL, x: ['proposer', 'acceptor', 'learner'] }), multiPaxos],
])('%s that restarts in an idle group is ready only once it has the entries that it missed', async (_, members, protocol) => {
  const { cluster, write, applied, appliedWhenReady } = await start(members, protocol);
  cluster.crash('x');
  await write();
  await cluster.runAsync(3000);
  const end = applied('a');
  cluster.start('x');
  expect(appliedWhenReady('x')).toBeGreaterThanOrEqual(end);
});

test("frames from the outage do not make a follower ready, not even the answers to its previous incarnation's probe", async () => {
  const { cluster, write, applied, isReady, appliedWhenReady } = await start(THREE);
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  const links = THREE.nodes.filter((id) => id !== follower).map((id) => [id, follower] as const);
  for (const link of links) cluster.network.limitFrames(link, 0, 'held');
  cluster.restart(follower);
  cluster.run(200).crash(follower);
  const stale = cluster.network.held;
  await write();
  await cluster.drain();
  const end = applied(leader);
  cluster.start(follower);
  for (const frame of stale) cluster.network.releaseHeldFrame(frame);
  cluster.run(50);
  expect([applied(follower) < end, isReady(follower)]).toEqual([true, false]);
  expect(cluster.node(follower).status().groups.replicated?.catchingUp).toContain('no other node has reported');
  cluster.network.heal();
  expect(appliedWhenReady(follower)).toBeGreaterThanOrEqual(end);
});

test.each([
  ['a single node', colocated(['a']), ['a']],
  ['a whole cluster', THREE, ['a', 'b', 'c']],
  ['a replica and a witness without the other replica', WITNESS, ['a', 'c']],
  ['the only voter without its read replica', topology({ a: ALL, x: ['proposer', 'learner'] }), ['a']],
])('%s is ready again after a restart of all nodes', async (_, members, restarted) => {
  const { cluster, applied, isReady, appliedWhenReady } = await start(members);
  cluster.run(100);
  const end = applied('a');
  cluster.crash(...members.nodes);
  for (const id of restarted) cluster.run(400).start(id);
  expect(appliedWhenReady('a')).toBeGreaterThanOrEqual(end);
  cluster.runUntil(() => restarted.every(isReady), 3000);
});
