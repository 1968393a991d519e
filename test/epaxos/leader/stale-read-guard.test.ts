import { group } from '@synod/core';
import { always, calm, quickDisk } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { expect, test } from 'vitest';
import { follow } from '../../support/follow.js';
import { totals } from '../../support/totals.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

/** Node c has lost its disk, so it cannot vote and forwards its commands. One of them has completed. */
const answeredByOthers = () => {
  const counts = group('totals', epaxos(totals));
  const cluster = new VirtualCluster({
    parts: [counts],
    network: { ...calm, delay: always(1) },
    disk: { ...quickDisk, sync: always(5) },
  }).startAll();
  const c = () => cluster.node('c').of(counts);
  cluster.wipe('c');
  cluster.restart('c');
  cluster.run(5000);
  const added = follow(c().submit$({ to: 'x', add: 1 }));
  cluster.runUntil(() => added.value !== undefined, 1000, 0.1);
  expect(added.value).toBe(1);
  return { cluster, read: () => follow(c().query$('x', { consistency: 'sequential' })) };
};

test('a sequential read sees the earlier commands of its node, even if they were forwarded', () => {
  const { cluster, read } = answeredByOthers();
  const seen = read();
  cluster.run(1000);
  expect(seen.value).toBe(1);
});

test('a sequential read needs no other node once the forwarded command is executed locally', () => {
  const { cluster, read } = answeredByOthers();
  cluster.run(1000);
  cluster.network.partition(['a', 'b'], ['c']);
  const seen = read();
  cluster.run(1);
  expect(seen.value).toBe(1);
});
