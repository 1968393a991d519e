import { expect, test } from 'vitest';
import { ClusterIdentity } from '../../../../packages/core/src/node/identity/cluster-id-handshake.js';

test('a node with an empty disk is told its cluster though one of three nodes was taken back to a version that knows no identities', () => {
  const members = { voters: () => ['a', 'b', 'c'], isNew: () => false, areNew: false };
  // All three had the new version when they met. Now a has the old one again, and b has lost its disk.
  const founding = new Map(['a', 'b', 'c'].map((node) => [node, `${node}-data`]));
  const c = new ClusterIdentity({ node: 'c', generation: 'c-data', cluster: 'synod' }, members, founding);
  const b = new ClusterIdentity({ node: 'b', generation: 'b-new', cluster: 'synod' }, members);
  b.tryBootstrap();
  for (let round = 0; round < 5; round++) {
    for (const node of [b, c]) expect(node.checkIntroduction('a', undefined)).toBeUndefined();
    c.checkIntroduction('b', b.introductionIn(b.messageFor('c')));
    b.checkIntroduction('c', c.introductionIn(c.messageFor('b')));
  }
  expect(b.text).toBe(c.text);
  // What b sends is taken.
  expect(c.checkIntroduction('b', b.introductionIn(b.messageFor('c')))).toBeUndefined();
});

test('a node with an empty disk does not believe one node because the others are away: only because they cannot tell', () => {
  const members = { voters: () => ['a', 'b', 'c', 'd'], isNew: () => false, areNew: false };
  const founding = new Map(['a', 'b', 'c', 'd'].map((node) => [node, `${node}-data`]));
  const c = new ClusterIdentity({ node: 'c', generation: 'c-data', cluster: 'synod' }, members, founding);
  const b = new ClusterIdentity({ node: 'b', generation: 'b-new', cluster: 'synod' }, members);
  b.tryBootstrap();
  c.checkIntroduction('b', b.introductionIn(b.messageFor('c')));
  expect(b.checkIntroduction('c', c.introductionIn(c.messageFor('b')))).toBeDefined();
  b.checkIntroduction('a', undefined);
  expect(b.text).toBeUndefined();
  b.checkIntroduction('d', undefined);
  expect(b.text).toBe(c.text);
});
