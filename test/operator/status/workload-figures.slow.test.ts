import { group, multiPaxos, state } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';
import { expect, test } from 'vitest';
import { NODE_FIGURES } from '../../../packages/operator/src/status/workload-figures.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

test('equal replicas report the size of their data, although only the restarted one has a snapshot', async () => {
  const list = state({ initial: [] as string[], apply: (all, text: string) => all.push(text), read: (all) => all.length });
  const texts = group('texts', multiPaxos(), list);
  const cluster = new VirtualCluster({ parts: [texts] }).startAll();
  cluster.leader();
  cluster.crash('c');
  for (let i = 0; i < 10; i++) await cluster.settle(cluster.node('a').of(texts).submit('x'.repeat(10_000)));
  cluster.start('c');
  cluster.run(3000);
  const statuses = ['a', 'c'].map((id) => cluster.node(id).status());
  expect(statuses.map(({ groups }) => Number(groups.texts?.snapshot) > 0)).toEqual([false, true]);
  expect(statuses.map((status) => Math.round(Number(NODE_FIGURES.dataBytes(status as ClosedNodeStatus)) / 10_000))).toEqual([10, 10]);
});
