import { DnsResolver } from '@synod/core/transport';
import { expect, onTestFinished, test, vi } from 'vitest';
import { checkRedisHost } from '../../packages/redis-store/src/check-redis-host.js';
import { environmentConfig } from '../../packages/redis-store/src/environment-config.js';

test.each([
  ['kv-a:7001', 1],
  ['localhost:7001', 0],
])('a Redis port at %s, which is a loopback address, causes %i warnings', async (SYNOD_REDIS, count) => {
  const lookup = vi
    .spyOn(DnsResolver.prototype, 'addresses')
    .mockImplementation(async (host) => [host === 'kv-b' ? '10.0.0.2' : '127.0.1.1']);
  onTestFinished(() => lookup.mockRestore());
  const config = await environmentConfig({ SYNOD_PEERS: 'a=kv-a:7101,b=kv-b:7101', SYNOD_DATA: '/data', SYNOD_REDIS }, 'a');
  const warn = vi.fn();
  await checkRedisHost(config, config.nodes[0]!, warn);
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining('"redis" or SYNOD_REDIS')]));
});
