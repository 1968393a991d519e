import { expect, test, vi } from 'vitest';
import { Cluster, EVENTUALLY } from '../support/cluster.js';

test('a node that is not a member yet serves the commands of the newest log format', async () => {
  const cluster = await Cluster.start();
  await cluster.join('d');
  const client = cluster.client('d');
  await vi.waitFor(() => client.call('BITFIELD_RO', 'none'), EVENTUALLY);
  expect(await client.rpush('list', 'x')).toBe(1);
  expect(await client.lrange('list', 0, -1)).toEqual(['x']);
});
