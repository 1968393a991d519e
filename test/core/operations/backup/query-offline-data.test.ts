import { MemoryStorage, memoryStorage, readData, restoreNode } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { map } from 'rxjs';
import { expect, test } from 'vitest';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** Executes a command, stops all nodes `pause` ms later, and returns their data. */
const leftAfter = (
  pause: number,
  cluster = new VirtualCluster({ parts: [counters] }).startAll(),
  client = 'a',
): { cluster: VirtualCluster; copies: DataCopy[] } => {
  const submitted = follow(cluster.node(client).of(counters).submit$({ add: 1 }));
  while (submitted.value === undefined) cluster.run(1);
  cluster.run(pause);
  const copies = [...cluster.storages].map(([node, storage]) => {
    cluster.stop(node);
    const identity = { cluster: 'synod', node, newGeneration: '' };
    return { label: node, read: () => storage.open(identity).pipe(map((recovered) => ({ ...recovered, cluster: 'synod', node }))) };
  });
  return { cluster, copies };
};

test('the data of a node that stopped while idle prove that all its entries are chosen, including those from before a restart', async () => {
  const { cluster } = leftAfter(1000);
  for (const node of cluster.topology.nodes) cluster.start(node);
  cluster.run(2000);
  const { copies } = leftAfter(1000, cluster, 'b');
  for (const copy of copies) {
    const data = await readData(copy, counters);
    expect(data.extractOf(counters)).toMatchObject({ unproven: 0, missing: 0 });
    expect(data.queryOf(counters)('total')).toBe(2);
  }
});

test('the data of one node do not prove that its latest vote is chosen, but the data of a quorum do', async () => {
  expect((await readData(leftAfter(0).copies[0] as DataCopy, counters)).extractOf(counters).unproven).toBeGreaterThan(0);
  const { cluster, copies } = leftAfter(0);
  const into = memoryStorage(new MemoryStorage());
  const restored = await restoreNode({ self: 'a', name: 'next', cluster: cluster.topology }, copies, into, counters);
  expect(restored.groups.get(counters.name)).toMatchObject({ unproven: 0, missing: 0, isQuorum: true });
});
