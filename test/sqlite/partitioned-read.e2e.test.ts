import { colocated, MemoryNetwork, memoryStorage, memoryTransport, type RunningNode, startNode } from '@synod/core';
import { sqliteDatabase } from '@synod/sqlite';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { LONG_DEADLINE } from './cluster.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

test('a node that cannot reach the leader reads the newest rows from its own replica', async () => {
  const [shop, network, ids] = [sqliteDatabase(), new MemoryNetwork(), ['a', 'b', 'c']];
  const nodes = await Promise.all(
    ids.map((self) => startNode({ self, cluster: colocated(ids) }, memoryTransport(network), memoryStorage(), shop)),
  );
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  const first = nodes[0] as RunningNode;
  await first.of(shop).execute('CREATE TABLE t (id)', [], LONG_DEADLINE);
  const leader = nodes.find(({ id }) => id === first.status().groups.sqlite?.leader) ?? first;
  const reader = nodes.find((node) => node !== leader) as RunningNode;
  await reader.of(shop).execute('SELECT 1', [], LONG_DEADLINE);
  const transport = network.find(leader.id)!;
  const send = transport.send.bind(transport);
  vi.spyOn(transport, 'send').mockImplementation((to, frame) => to !== reader.id && send(to, frame));

  await leader.of(shop).execute('INSERT INTO t VALUES (1)', [], LONG_DEADLINE);
  expect((await reader.of(shop).execute('SELECT id FROM t', [], LONG_DEADLINE)).values).toEqual([[1]]);
});
