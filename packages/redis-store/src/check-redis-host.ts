import { lookup } from 'node:dns/promises';
import { DnsResolver, LoopbackCheck } from '@synod/core/transport';
import { splitHostPort } from '@synod/run/internal/settings';
import type { KvConfig, NodeConfig } from './config.js';

const hostNames = new DnsResolver(async (host) => (await lookup(host, { all: true })).map(({ address }) => address));

/** Warns if the host name of a node's Redis port binds a loopback address while other nodes are elsewhere. Never rejects. */
export const checkRedisHost = async (
  { nodes, join = [] }: KvConfig,
  { id, redis }: NodeConfig,
  warn: (message: string) => void,
): Promise<void> => {
  if (redis === undefined) return;
  const check = new LoopbackCheck(hostNames, (message) => warn(`${message}. Set a password before you expose this port`));
  // A server binds the first address of its host name.
  const [bound = ''] = await hostNames.addresses(redis.host).catch(() => []);
  check.onBound('"redis" or SYNOD_REDIS', redis.host, bound);
  const others = nodes.filter((node) => node.id !== id);
  const endpoints = [...join, ...others.flatMap(({ address }) => address ?? [])].filter((each) => each.startsWith('tcp://'));
  for (const endpoint of endpoints) await check.checkPeer(splitHostPort(endpoint.slice('tcp://'.length)).host);
};
