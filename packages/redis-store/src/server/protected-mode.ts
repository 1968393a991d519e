import { lookup } from 'node:dns/promises';
import { checkEntrance, isLoopback } from '@synod/core/internal/text';
import type { ListenAddress } from '@synod/run/internal/settings';
import type { ServerSettings } from './settings.js';

const REMEDY =
  'Set SYNOD_REDIS_PASSWORD or "requirepass", or require client certificates with SYNOD_REDIS_TLS_CA. Redis clients do not use SYNOD_SECRET';

/** Rejects with `ConfigurationError` (`NO_CREDENTIALS`) if the Redis port would admit clients from other machines without credentials. */
export const assertProtected = async ({ host, port }: ListenAddress, { users, tls, isInsecure }: ServerSettings): Promise<void> => {
  const isAuthenticated = Object.keys(users).length > 0 || tls?.current().requestCert === true;
  // The server listens on the first address of a name. It reports a name that has none.
  const found = isAuthenticated || isInsecure ? undefined : await lookup(host).catch(() => undefined);
  const isLocal = found === undefined || isLoopback(found.address);
  checkEntrance({ port: 'redis', address: `${host}:${port}`, isLocal, isAuthenticated, remedy: REMEDY }, { isInsecure });
};
