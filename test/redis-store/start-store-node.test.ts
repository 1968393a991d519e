import { colocated, MemoryNetwork, MemoryStorage, memoryStorage, memoryTransport } from '@synod/core';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { type StoreNode, startStoreOn, storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { KeyValueMachine } from '../../packages/redis-store/src/store/key-value-machine.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { call } from './support/store.js';

const configWith = (settings: object) =>
  parseConfig({ cluster: 'shop', data: 'data', nodes: [{ id: 'a', address: 'tcp://127.0.0.1:7101' }], ...settings }, 'kv.json', '/');

/** Unlike `stop`, it writes no snapshot. */
const crash = ({ node }: StoreNode) => lastValueFrom(node.stop$(), { defaultValue: undefined });

test.each(['multi-paxos', 'fast-paxos'])('with %s, a changed replay stops the node unless the file accepts it', async (protocol) => {
  const storage = new MemoryStorage();
  const start = async (settings: object = {}): Promise<StoreNode> => {
    const options = { self: 'a', cluster: colocated(['a']) };
    const store = await startStoreOn(
      configWith({ protocol, ...settings }),
      options,
      memoryTransport(new MemoryNetwork()),
      memoryStorage(storage),
    );
    onTestFinished(() => crash(store));
    return store;
  };
  const count = async (settings?: object) => (await start(settings)).client.query([call('GET', 'count')]);

  // A faulty release, whose INCR counts twice.
  const { apply } = KeyValueMachine.prototype;
  const faulty = vi.spyOn(KeyValueMachine.prototype, 'apply').mockImplementation(function (this: KeyValueMachine, requests, at) {
    apply.call(this, requests, at);
    return apply.call(this, requests, at);
  });
  onTestFinished(() => faulty.mockRestore());
  const first = await start();
  // A later vote carries the digest of each result to the disk.
  for (let i = 0; i < 3; i++) await first.client.submit([call('INCR', 'count')]);
  await crash(first);
  faulty.mockRestore();

  await expect(count()).rejects.toThrow(/returns different results/);
  expect(await count({ changedReplay: 'accept' })).toEqual(['3']);
});

test('changedReplay must be "refuse" or "accept"', () => {
  expect(() => configWith({ changedReplay: true })).toThrow(/changedReplay.*"refuse" or "accept"/);
});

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
