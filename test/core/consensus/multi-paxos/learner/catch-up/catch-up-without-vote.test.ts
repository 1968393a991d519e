import { replicated } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const counter = replicated({ initial: { count: 0 }, commands: { add: (value) => ++value.count } });

test('a replica whose acceptor has lost its disk follows the leader within a few message delays', async () => {
  const cluster = new VirtualCluster({ parts: [counter], network: { ...calm, delay: always(1) } }).startAll();
  const [leader, emptied] = [cluster.leader(), cluster.follower()];
  const status = (id: string) => cluster.node(id).status().groups.replicated;
  await cluster.settle(cluster.node(leader).of(counter).add());
  cluster.crash(emptied).wipe(emptied).start(emptied);
  cluster.run(5000);
  expect(status(emptied)?.admitted).toBe(false);
  for (let i = 0; i < 5; i++) {
    await cluster.settle(cluster.node(leader).of(counter).add());
    expect(cluster.run(20) && status(emptied)?.applied).toBe(status(leader)?.applied);
  }
});
