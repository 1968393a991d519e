import { colocated } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import type { LogConsensusSettings } from '../../packages/redis-store/src/node-components.js';
import { withCliCommands } from '../../packages/redis-store/src/operator/rewrite-api-hints.js';
import { storeGroup } from '../../packages/redis-store/src/start-store-node.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { call } from './support/store.js';

const ACTIVE = { 'multi-paxos': 'multiPaxos', 'fast-paxos': 'fastPaxos' } as const;

test.each([
  ['multi-paxos', 'fast-paxos'],
  ['fast-paxos', 'multi-paxos'],
] as const)('a store that started as %s and cannot spare a vote switches to %s, and returns in two rolls', async (startedAs, other) => {
  const cluster = new VirtualCluster({ topology: colocated(['a', 'b']), parts: [storeGroup({ protocol: startedAs })] }).startAll();
  let count = 0;
  const roll = async (settings: LogConsensusSettings): Promise<void> => {
    const store = storeGroup(settings);
    for (const id of cluster.running) {
      const node = cluster.stopGracefully(id).start(id, { parts: [store] });
      cluster.runUntil(() => whyNotReady(node.status()) === undefined, 60_000);
      expect(await cluster.settle(node.of(store).submit([call('INCR', 'count')]))).toEqual([++count]);
    }
  };
  for (const protocol of [other, startedAs]) {
    await roll({ protocol, startedAs });
    cluster.runUntil(() => cluster.running.every((id) => cluster.node(id).status().groups.kv?.activeProtocol === ACTIVE[protocol]), 60_000);
  }
  await roll({ protocol: startedAs });
});

test('a node that was rolled back too early names the keys of the file', () => {
  const parts = [storeGroup({ protocol: 'fast-paxos', startedAs: 'multi-paxos' })];
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts }).startAll();
  cluster.runUntil(() => cluster.node('a').status().groups.kv?.activeProtocol === 'fastPaxos');
  const node = cluster.restart('a', { parts: [storeGroup({ protocol: 'multi-paxos' })] });
  cluster.run(2000);
  expect(withCliCommands(whyNotReady(node.status()) ?? '', false)).toMatch(
    /with "startedAs": "multi-paxos" again, .* first set "protocol" to that value, and then remove "startedAs"/,
  );
});
