import { colocated, MemoryNetwork, memoryStorage, memoryTransport } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../packages/redis-store/src/config.js';
import { startStoreOn } from '../../packages/redis-store/src/start-store-node.js';
import { STORE_COMMANDS } from '../../packages/redis-store/src/store/commands.js';
import { WAIT_TIMEOUT_MS } from '../support/probe.js';

type Command = NonNullable<ReturnType<typeof STORE_COMMANDS.get>>;
const [SET, GET] = ['SET', 'GET'].map((name) => STORE_COMMANDS.get(name)!) as [Command, Command];

test('the leader holds a lease if configured, and all nodes read the latest write', async () => {
  const ids = ['a', 'b', 'c'];
  const nodes = ids.map((id, i) => ({ id, address: `tcp://127.0.0.1:${i + 1}` }));
  const config = parseConfig({ cluster: 'demo', data: '.', reads: 'lease', nodes }, 'kv.json', '/');
  const network = new MemoryNetwork();
  const stores = await Promise.all(
    ids.map((self) => startStoreOn(config, { self, cluster: colocated(ids) }, memoryTransport(network), memoryStorage())),
  );
  onTestFinished(async () => void (await Promise.all(stores.map(({ node }) => node.stop()))));
  await vi.waitFor(async () => {
    // A group that is asked for nothing rests, and has none.
    await stores[0]!.client.query([{ command: GET, args: ['key'] }]);
    expect(stores.filter(({ node }) => node.status().groups.kv?.lease === true)).toHaveLength(1);
  }, WAIT_TIMEOUT_MS);
  for (let i = 0; i < 30; i++) {
    await stores[i % 3]!.client.submit([{ command: SET, args: ['key', `${i}`] }]);
    for (const { client } of stores) expect(await client.query([{ command: GET, args: ['key'] }])).toEqual([`${i}`]);
  }
});
