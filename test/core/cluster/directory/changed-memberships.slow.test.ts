import { group, multiPaxos, topology } from '@synod/core';
import { expect, test } from 'vitest';
import type { Gossip } from '../../../../packages/core/src/cluster/messages/directory.js';
import { counter } from '../../../support/counters.js';
import { editMessagesOf } from '../../../support/faulty-client.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const parts = ['g0', 'g1', 'g2', 'g3'].map((name) => group(name, multiPaxos(), counter));
const placed = topology({ a: ['*'], b: ['*'], c: ['*'], p: ['proposer'] });

const groupsWith = (member: string, cluster: VirtualCluster, at: string): string[] =>
  Object.entries(cluster.node(at).status().groups).flatMap(([name, { members }]) => (members?.includes(member) ? name : []));

const addNode = async (cluster: VirtualCluster): Promise<void> => {
  cluster.start('d', { joins: true });
  await cluster.settle(cluster.node('a').members.change({ add: ['d'] }));
};

test('nodes without a log learn every membership soon, although each message with only the changed ones is lost', async () => {
  const cluster = new VirtualCluster({ topology: placed, parts }).startAll().startAll(['web']);
  editMessagesOf<Gossip>('', 'gossip', (gossip) => (gossip.groups.length < parts.length ? { ...gossip, groups: [] } : gossip));
  await addNode(cluster);
  cluster.run(1000);
  for (const node of ['p', 'web']) expect(groupsWith('d', cluster, node)).toEqual(['g0', 'g1', 'g2', 'g3']);
});

test('a client that lists no groups is sent the memberships of all', async () => {
  const cluster = new VirtualCluster({ topology: placed, parts });
  editMessagesOf<Gossip>('web', 'gossip', (gossip) => ({ ...gossip, places: gossip.places.map((each) => ({ ...each, at: '' })) }));
  await addNode(cluster.startAll());
  cluster.startAll(['web']);
  expect(groupsWith('d', cluster, 'web')).toEqual(['g0', 'g1', 'g2', 'g3']);
});

test('a client that lists its groups learns their changes at once', async () => {
  const cluster = new VirtualCluster({ topology: placed, parts }).startAll().startAll(['web'], { parts: parts.slice(2) });
  await addNode(cluster);
  cluster.run(10);
  expect(groupsWith('d', cluster, 'web')).toEqual(['g2', 'g3']);
});
