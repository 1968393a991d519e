import { expect, test } from 'vitest';
import { storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { call } from './support/store.js';

test('with "reads": "lease" the leader holds a lease, and all nodes read the latest write', async () => {
  const store = storeGroup({ protocol: 'multi-paxos', reads: 'lease' });
  const cluster = new VirtualCluster({ parts: [store] }).startAll();
  const clients = cluster.running.map((id) => cluster.node(id).of(store));
  for (let i = 0; i < 30; i++) {
    await cluster.settle(clients[i % 3]!.submit([call('SET', 'key', i)]));
    for (const client of clients) expect(await cluster.settle(client.query([call('GET', 'key')]))).toEqual([`${i}`]);
  }
  const holders = () => cluster.running.filter((id) => cluster.node(id).status().groups.kv?.lease === true);
  cluster.runUntil(() => holders().length > 0);
  expect(holders()).toEqual([cluster.leader()]);
});
