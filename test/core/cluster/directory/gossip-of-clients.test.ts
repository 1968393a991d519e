import { topology } from '@synod/core';
import { expect, test } from 'vitest';
import type { Gossip } from '../../../../packages/core/src/cluster/messages/directory.js';
import { counters } from '../../../support/counters.js';
import { editMessagesOf } from '../../../support/faulty-client.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const membersOf = (cluster: VirtualCluster, id: string): string[] =>
  cluster
    .node(id)
    .members.list()
    .map(({ node }) => node);

test.each([
  ['the same nodes', ['a', 'b', 'c']],
  ['the client', ['a', 'b', 'web']],
])('members ignore a membership of %s that a client gossips', async (_, nodes) => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const members = nodes.map((node) => ({ node, roles: ['*'], data: '', at: '' }));
  const membership = { newest: { version: 9, era: 1, members }, before: { version: 8, era: 0, members }, settled: { era: 0, floor: 0 } };
  let gossiped = 0;
  editMessagesOf<Gossip>('web', 'gossip', (gossip) => {
    gossiped++;
    return { ...gossip, groups: [{ group: 'counters', membership }] };
  });
  cluster.start('web');
  cluster.run(3000);
  expect(gossiped).toBeGreaterThan(0);
  await cluster.settle(cluster.node('a').members.change({ remove: ['c'] }));
  expect(membersOf(cluster, 'a')).toEqual(['a', 'b']);
});

test("members keep a joined member's address although a client gossips another", async () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  cluster.start('d', { joins: true });
  await cluster.settle(cluster.node('a').members.change({ add: ['d'] }));
  editMessagesOf<Gossip>('web', 'gossip', (gossip) => ({ ...gossip, places: [{ node: 'd', at: 'nowhere', moves: 1e6 }] }));
  cluster.start('web');
  cluster.run(3000);
  expect(JSON.stringify(cluster.node('a').members.list())).not.toContain('nowhere');
  await cluster.settle(cluster.node('a').members.change({ remove: ['b', 'c'] }));
  expect(await cluster.settle(cluster.node('a').of(counters).submit({ add: 2 }))).toBe(2);
});

test.each([
  ['advertise addresses', true],
  ['advertise no address', false],
])('a member that has missed a change learns it from members that it does not know, if they %s', async (_, areAdvertised) => {
  const placed = topology({ a: ['*'], b: ['*'], p: ['proposer'] });
  const cluster = new VirtualCluster({ topology: placed, parts: [counters] }).startAll();
  cluster.stop('p').startAll(['d', 'e'], { joins: true });
  for (const change of [{ add: ['d'] }, { add: ['e'] }, { remove: ['a'] }, { remove: ['b'] }])
    await cluster.settle(cluster.node('b').members.change(change));
  if (!areAdvertised) editMessagesOf<Gossip>('', 'gossip', (gossip) => ({ ...gossip, places: [] }));
  cluster.stop('a', 'b').start('p');
  cluster.runUntil(() => membersOf(cluster, 'p').includes('d'), 70_000, 500);
  expect(membersOf(cluster, 'p').sort()).toEqual(['d', 'e', 'p']);
});
