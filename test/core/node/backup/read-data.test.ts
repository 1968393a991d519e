import { MemoryStorage, memoryStorage, readData, restoreNode } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { map } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster, counters, follow } from '../cluster.js';

/** What is left once a command was executed, and the nodes were stopped `pause` ms later. */
const leftAfter = (pause: number, cluster = Cluster.of(), client = 'a'): { cluster: Cluster; copies: DataCopy[] } => {
  const submitted = follow(cluster.client(client).submit$({ add: 1 }));
  while (submitted.value === undefined) cluster.run(1);
  cluster.run(pause);
  const copies = [...cluster.storages].map(([node, storage]) => {
    follow(cluster.node(node).stop$());
    const identity = { cluster: 'synod', node, newGeneration: '' };
    return { label: node, read: () => storage.open(identity).pipe(map((recovered) => ({ ...recovered, cluster: 'synod', node }))) };
  });
  return { cluster, copies };
};

test('a node that was stopped when all was quiet has on record that its entries are chosen, those of earlier lives too', async () => {
  const { cluster } = leftAfter(1000);
  for (const node of cluster.topology.nodes) cluster.add(node);
  cluster.run(2000);
  const { copies } = leftAfter(1000, cluster, 'b');
  for (const copy of copies) {
    const group = counters('x');
    const data = await readData(copy, group);
    expect(data.extractOf(group)).toMatchObject({ unproven: 0, missing: 0 });
    expect(data.queryOf(group)('total')).toBe(2);
  }
});

test('the data of one node do not prove an entry that it has just voted for, and those of a quorum do', async () => {
  const group = counters('x');
  expect((await readData(leftAfter(0).copies[0] as DataCopy, group)).extractOf(group).unproven).toBeGreaterThan(0);
  const { cluster, copies } = leftAfter(0);
  const into = memoryStorage(new MemoryStorage());
  const restored = await restoreNode({ self: 'a', name: 'next', cluster: cluster.topology }, copies, into, group);
  expect(restored.groups.get(group.name)).toMatchObject({ unproven: 0, missing: 0, isQuorum: true });
});
