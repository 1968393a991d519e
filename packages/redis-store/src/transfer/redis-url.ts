import { isIP } from 'node:net';
import type { ListenAddress } from '@synod/run/internal/settings';
import { UsageError } from '../cli-helpers.js';
import { type ClientAccess, oneShotClient } from '../cluster/redis-info-client.js';
import { CLIENT_OPTIONS, Endpoint } from './endpoint.js';

export interface RedisUrl extends ListenAddress, Pick<ClientAccess, 'username' | 'password'> {
  readonly isTls: boolean;
  readonly database: number | undefined;
}

/** Parses a `redis://` or `rediss://` URL. Throws a `UsageError` that does not quote the URL, since it may contain a password. */
export const parseRedisUrl = (text: string): RedisUrl => {
  const invalid = new UsageError('the Redis URL is invalid: write redis://[USER:PASSWORD@]HOST[:PORT][/DB], or rediss:// for TLS');
  try {
    const { protocol, hostname, port, username, password, pathname, search, hash } = new URL(text);
    if (!/^rediss?:$/.test(protocol) || hostname === '' || !/^(\/\d*)?$/.test(pathname) || search + hash !== '') throw invalid;
    return {
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || 6379),
      isTls: protocol === 'rediss:',
      database: pathname.length > 1 ? Number(pathname.slice(1)) : undefined,
      ...(username !== '' && { username: decodeURIComponent(username) }),
      ...(password !== '' && { password: decodeURIComponent(password) }),
    };
  } catch {
    throw invalid;
  }
};

/** Connects to a Redis server. `ca` is the authority of the server's certificate, if the system does not trust it. */
export const connectToUrl = async ({ host, port, isTls, database: _, ...login }: RedisUrl, ca?: Buffer): Promise<Endpoint> => {
  const name = `Redis at ${host}:${port}`;
  const tls = { ...(ca && { ca }), ...(isIP(host) === 0 && { servername: host }) };
  const redis = oneShotClient({ host, port }, { ...login, ...CLIENT_OPTIONS, ...(isTls && { tls }) });
  let cause: Error | undefined;
  redis.on('error', (error) => {
    cause ??= error;
  });
  await redis.connect().catch((error: Error) => {
    throw new Error(`cannot connect to ${name}: ${(cause ?? error).message}`);
  });
  return new Endpoint(redis, name);
};
