import { lookup } from 'node:dns/promises';
import { isLoopback, openPortError } from '@synod/core/internal/text';
import type { ListenAddress } from '@synod/run/internal/settings';
import type { ServerSettings } from './settings.js';

const REMEDY =
  'Set SYNOD_REDIS_PASSWORD or "requirepass", or require client certificates with SYNOD_REDIS_TLS_CA. Redis clients do not use SYNOD_SECRET';

/** Rejects with `ConfigurationError` (`NO_CREDENTIALS`) if the Redis port would admit clients from other machines without credentials. */
export const assertProtected = async ({ host, port }: ListenAddress, { users, tls, isInsecure }: ServerSettings): Promise<void> => {
  if (isInsecure || Object.keys(users).length > 0 || tls?.current().requestCert) return;
  // The server listens on the first address of a name. It reports a name that has none.
  const found = await lookup(host).catch(() => undefined);
  if (found !== undefined && !isLoopback(found.address)) throw openPortError('redis', `${host}:${port}`, REMEDY);
};
