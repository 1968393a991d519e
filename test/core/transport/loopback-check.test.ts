import { LoopbackCheck } from '@synod/core/transport';
import { expect, test, vi } from 'vitest';

const HOSTS: Readonly<Record<string, string[]>> = { 'kv-b': ['10.0.0.2'], alias: ['::1', '127.0.1.1'] };
const resolver = { addresses: async (host: string) => HOSTS[host] ?? Promise.reject(new Error('ENOTFOUND')) };

test.each([
  ['kv-a', '127.0.1.1', 'kv-b', 1],
  ['kv-a', '::1', 'kv-b', 1],
  ['kv-a', '127.0.1.1', 'not-started', 1],
  ['kv-a', '127.0.1.1', 'alias', 0],
  ['kv-a', '127.0.1.1', '127.0.0.1', 0],
  ['kv-a', '10.0.0.1', 'kv-b', 0],
  ['a.localhost', '127.0.0.1', 'kv-b', 0],
  ['127.0.0.1', '127.0.0.1', 'kv-b', 0],
])('%s, bound to %s, with a peer at %s causes %i warnings', async (host, address, peer, count) => {
  const warn = vi.fn();
  const check = new LoopbackCheck(resolver, warn);
  check.onBound('"listen"', host, address);
  await Promise.all([check.checkPeer(peer), check.checkPeer(peer)]);
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining(`${host} resolves to the loopback address ${address}`)]));
});
