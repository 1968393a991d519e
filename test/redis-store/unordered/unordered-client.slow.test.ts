import { colocated, MemoryNetwork, memoryStorage, memoryTransport } from '@synod/core';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { type StoreNode, startStoreOn } from '../../../packages/redis-store/src/start-store-node.js';

/** Three EPaxos nodes in this process, each with a Redis port, on the memory transport and storage. */
let nodes: readonly StoreNode[] = [];
const servers: RedisServer[] = [];
const clients: Redis[] = [];

beforeAll(async () => {
  const [network, ids] = [new MemoryNetwork(), ['a', 'b', 'c']];
  nodes = await Promise.all(
    ids.map((self) => startStoreOn({ protocol: 'epaxos' }, { self, cluster: colocated(ids) }, memoryTransport(network), memoryStorage())),
  );
  for (const node of nodes) {
    const server = new RedisServer(node);
    servers.push(server);
    clients.push(new Redis({ port: await server.listen({ host: '127.0.0.1', port: 0 }), host: '127.0.0.1' }));
  }
});

afterAll(async () => {
  for (const client of clients) client.disconnect();
  for (const server of servers) await server.close();
  for (const { node } of nodes) await node.stop();
});

test('a write at one node is immediately readable at the others', async () => {
  for (let i = 0; i < 30; i++) {
    const [writer, reader] = [clients[i % 3]!, clients[(i + 1) % 3]!];
    expect(await writer.hset('hash', 'field', i)).toBe(i === 0 ? 1 : 0);
    expect(await reader.hget('hash', 'field')).toBe(`${i}`);
  }
});

test('increments, transactions and scripts through all three nodes at once all count', async () => {
  const script = "return redis.call('INCR', 'count')";
  const all = clients.flatMap((client) =>
    Array.from({ length: 30 }, (_, i) => [
      client.incr('count'),
      client.multi().incr('count').set(`key ${i}`, i).exec(),
      client.eval(script, 0),
    ]),
  );
  await Promise.all(all.flat());
  expect(await clients[0]!.get('count')).toBe('270');
});

test('an EXEC does nothing if a watched key was changed through another node', async () => {
  const [one, other] = [clients[0]!, clients[1]!];
  await one.watch('watched');
  expect(await one.multi().set('watched', 1).exec()).toEqual([[null, 'OK']]);
  await one.watch('watched');
  await other.set('watched', 2);
  expect(await one.multi().set('watched', 3).exec()).toBeNull();
});

test('a key expires without further writes, and is removed from every node', async () => {
  expect(await clients[0]!.multi().set('short', 'v', 'PX', 150).pttl('short').set('unread', 'v', 'PX', 1).exec()).toEqual([
    [null, 'OK'],
    [null, 150],
    [null, 'OK'],
  ]);
  for (const client of clients) {
    let left = 1;
    while (left > 0) left = Number(((await client.call('DEBUG', 'KEYSPACE')) as number[])[1]);
    expect(await client.mget('short', 'unread')).toEqual([null, null]);
  }
});

test('all replicas converge to the same digest', async () => {
  const digests = (): Promise<unknown[]> => Promise.all(clients.map((client) => client.call('DEBUG', 'DIGEST')));
  let found = await digests();
  while (new Set(found).size > 1) found = await digests();
  expect(found[0]).toMatch(/^[0-9a-f]{16}$/);
});

test('INFO reports no leader, and SYNOD refuses membership changes', async () => {
  const info = await clients[1]!.info('synod');
  expect(info).toContain('synod_role:equal\r\nsynod_leader:\r\n');
  expect(info).toContain('synod_protocol:epaxos\r\n');
  expect(await clients[1]!.call('SYNOD', 'UPGRADE')).toBe('format 2');
  await expect(clients[1]!.call('SYNOD', 'REPLACE', 'c')).rejects.toThrow(
    'members can change only in a store with "protocol": "multi-paxos"',
  );
});
