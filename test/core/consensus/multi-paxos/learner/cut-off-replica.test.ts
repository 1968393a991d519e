import { replicated, topology } from '@synod/core';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../support/virtual-cluster.js';

const counter = replicated({
  initial: { total: 7 },
  commands: { add: (value, by: number) => (value.total += by) },
  reads: { total: (value) => value.total },
});

test.each([
  ['a replica', ['*']],
  ['a witness', ['acceptor']],
])('a replica that is cut off from the leader follows the log through %s', async (_, roles) => {
  const cluster = new VirtualCluster({ topology: topology({ a: ['*'], b: ['*'], c: roles }), parts: [counter] }).startAll();
  const [leader, follower] = [cluster.leader(), cluster.follower()];
  cluster.network.partition([leader], [follower]);
  cluster.run(1500);
  for (const by of [2, 3, 4]) {
    const total = await cluster.settle(cluster.node(leader).of(counter).add(by));
    cluster.run(400);
    expect(await cluster.settle(cluster.node(follower).of(counter).total(undefined, { consistency: 'local' }))).toBe(total);
  }
  expect(cluster.leader()).toBe(leader);
});
