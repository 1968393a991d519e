import { expect, test } from 'vitest';
import { ClusterIdentity } from '../../../../packages/core/src/cluster/identity/cluster-identity.js';

test('a node with an empty disk learns the cluster id, although one of three nodes was downgraded to a release without cluster ids', () => {
  const members = { voters: () => ['a', 'b', 'c'], isNew: () => false, areNew: false };
  // All three ran the new release when the cluster formed. Now a runs the old one, and b has lost its disk.
  const founding = new Map(['a', 'b', 'c'].map((node) => [node, `${node}-data`]));
  const c = new ClusterIdentity({ node: 'c', generation: 'c-data', cluster: 'synod' }, members, founding);
  const b = new ClusterIdentity({ node: 'b', generation: 'b-new', cluster: 'synod' }, members);
  b.tryBootstrap();
  for (let round = 0; round < 5; round++) {
    for (const node of [b, c]) expect(node.checkHeader('a', undefined)).toBeUndefined();
    c.checkHeader('b', b.headerIn(b.headerMessageFor('c')));
    b.checkHeader('c', c.headerIn(c.headerMessageFor('b')));
  }
  expect(b.text).toBe(c.text);
  // Frames from b are accepted.
  expect(c.checkHeader('b', b.headerIn(b.headerMessageFor('c')))).toBeUndefined();
});

test('a node with an empty disk trusts a single peer only if the others run a release without cluster ids, and not if they are down', () => {
  const members = { voters: () => ['a', 'b', 'c', 'd'], isNew: () => false, areNew: false };
  const founding = new Map(['a', 'b', 'c', 'd'].map((node) => [node, `${node}-data`]));
  const c = new ClusterIdentity({ node: 'c', generation: 'c-data', cluster: 'synod' }, members, founding);
  const b = new ClusterIdentity({ node: 'b', generation: 'b-new', cluster: 'synod' }, members);
  b.tryBootstrap();
  c.checkHeader('b', b.headerIn(b.headerMessageFor('c')));
  expect(b.checkHeader('c', c.headerIn(c.headerMessageFor('b')))).toBeDefined();
  b.checkHeader('a', undefined);
  expect(b.text).toBeUndefined();
  b.checkHeader('d', undefined);
  expect(b.text).toBe(c.text);
});
