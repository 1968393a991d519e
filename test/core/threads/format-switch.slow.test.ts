import { multiPaxos, replicated } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { FakeWorker } from './fake-worker.js';

const MINUTE_MS = 60_000;
const ALL = ['a', 'b', 'c'];

const counterUnder = (protocol: ReturnType<typeof multiPaxos>) =>
  replicated({ protocol, initial: { total: 0 }, commands: { add: (value, by: number) => (value.total += by) } });
const value = counterUnder(multiPaxos());

const formatsOf = (cluster: VirtualCluster): unknown[] => ALL.map((id) => cluster.node(id).status().groups.replicated?.format);

/** Writes to a group in format 11, and restarts all nodes with the group in a worker. */
const upgradedCluster = async (): Promise<VirtualCluster> => {
  const before = counterUnder(multiPaxos({ format: 11 }));
  const cluster = new VirtualCluster({ parts: [before] }).startAll();
  await cluster.settle(cluster.node('a').of(before).add(1));
  cluster.crash(...ALL);
  for (const id of ALL) await cluster.settle(cluster.startAsync(id, { parts: [value, new FakeWorker({ value }).part] }));
  return cluster.run(5000);
};

const expectSwitched = async (cluster: VirtualCluster): Promise<void> => {
  expect(formatsOf(cluster)).toEqual([12, 12, 12]);
  const add = () => cluster.settle(cluster.node('b').of(value).add(1, { idempotencyKey: 'once' }));
  expect([await add(), await add()]).toEqual([2, 2]);
};

test('a group in worker threads switches to format 12 by itself', async () => {
  const cluster = await upgradedCluster();
  expect(formatsOf(cluster.run(59 * MINUTE_MS))).toEqual([11, 11, 11]);
  await expectSwitched(cluster.run(2 * MINUTE_MS));
});

test('a group in worker threads switches at the request of an operator', async () => {
  const cluster = await upgradedCluster();
  expect(await cluster.settle(cluster.node(cluster.leader()).switchFormat())).toEqual(['replicated']);
  await expectSwitched(cluster.run(2000));
});
