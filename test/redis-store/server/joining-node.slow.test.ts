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

test('a removed node stops executing, and forwards the commands of its clients', async () => {
  const cluster = await Cluster.start();
  const client = cluster.client('c');
  await vi.waitFor(() => client.call('BITFIELD_RO', 'none'), EVENTUALLY);
  await cluster.node('a').backend.members.change({ remove: ['c'] }, { deadline: EVENTUALLY.timeout });
  await vi.waitFor(() => expect(cluster.node('c').backend.status().groups.kv?.applied).toBeUndefined(), EVENTUALLY);
  await vi.waitFor(async () => expect(await client.set('key', 'value')).toBe('OK'), EVENTUALLY);
  await vi.waitFor(async () => expect(await client.get('key')).toBe('value'), EVENTUALLY);
  expect(cluster.node('c').backend.peers?.replica()?.dataSize.totalBytes).toBe(0);
});
