import { sqliteDatabase } from '@synod/sqlite';
import { beforeAll, expect, test, vi } from 'vitest';
import { virtualClients } from '../cluster.js';
import { buildDriver } from '../driver.js';

beforeAll(buildDriver);

test('a node that cannot reach the leader reads the newest rows from its own replica', async () => {
  const shop = sqliteDatabase();
  const { cluster, clients } = await virtualClients(shop);
  await clients[0].execute('CREATE TABLE t (id)');
  const [leader, reader] = [cluster.node(cluster.leader()), cluster.node(cluster.follower())];
  await reader.of(shop).execute('SELECT 1');
  const transport = cluster.memoryNetwork.find(leader.id)!;
  const send = transport.send.bind(transport);
  vi.spyOn(transport, 'send').mockImplementation((to, frame) => to !== reader.id && send(to, frame));

  await leader.of(shop).execute('INSERT INTO t VALUES (1)');
  expect((await reader.of(shop).execute('SELECT id FROM t')).values).toEqual([[1]]);
});
