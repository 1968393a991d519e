import { replicated } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker } from './fake-worker.js';

const value = replicated({ initial: { text: '' }, commands: { set: (value, length: number) => void (value.text = 'x'.repeat(length)) } });

test('a replica in a worker thread measures its data', async () => {
  const cluster = new VirtualCluster({ parts: [value] });
  for (const id of ['a', 'b', 'c']) await cluster.settle(cluster.startAsync(id, { parts: [value, new FakeWorker({ value }).part] }));
  await cluster.settle(cluster.node('a').of(value).set(100_000));
  cluster.run(1000).node('a').measureData();
  const { groups } = cluster.run(2000).node('a').status() as ClosedNodeStatus;
  expect(Math.floor(Number(groups.replicated?.['synod:dataBytes']) / 1000)).toBe(100);
});
