import { expect, test } from 'vitest';
import { PeerTable } from '../../../../packages/core/src/cluster/peers/peer-table.js';

test('the table evicts the oldest clients, and no member', () => {
  const peers = new PeerTable(() => ['listed']);
  peers.directory = { places: [], groups: [], silent: [], hasLeft: false, members: ['gossiped'], peers: ['of another group'] };
  const members = ['listed', 'gossiped', 'of another group'];
  for (const node of [...members, ...Array.from({ length: 5000 }, (_, i) => `web-${i}`)]) peers.edit(node).remark = `I am ${node}`;
  const nodes = peers.all('remark').map(([node]) => node);
  expect(nodes.length).toBeLessThanOrEqual(1000);
  expect(nodes).toEqual(expect.arrayContaining([...members, 'web-4200', 'web-4999']));
});

test('clearing a fact keeps the other facts, and the given peers', () => {
  const peers = new PeerTable(() => []);
  for (const node of ['a', 'b']) Object.assign(peers.edit(node), { remark: node, isMemoryFull: false });
  peers.clear('isMemoryFull', ['b']);
  expect([peers.all('isMemoryFull'), peers.get('a').remark, peers.get('c')]).toEqual([[['b', false]], 'a', {}]);
});
