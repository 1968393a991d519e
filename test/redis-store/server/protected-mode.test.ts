import { expect, test } from 'vitest';
import { assertProtected } from '../../../packages/redis-store/src/server/protected-mode.js';
import { DEFAULT_SETTINGS, type ServerSettings } from '../../../packages/redis-store/src/server/settings.js';

const check = (host: string, settings: Partial<ServerSettings> = {}) =>
  assertProtected({ host, port: 7001 }, { ...DEFAULT_SETTINGS, ...settings });

test.each(['0.0.0.0', '::', '192.0.2.1'])(
  'a Redis port on %s without credentials is refused, also with a server certificate',
  async (host) => {
    const refusal = { code: 'NO_CREDENTIALS', message: expect.stringMatching(/SYNOD_REDIS_PASSWORD.*SYNOD_INSECURE=redis/) };
    await expect(check(host)).rejects.toMatchObject(refusal);
    await expect(check(host, { tls: { current: () => ({}) } })).rejects.toMatchObject(refusal);
  },
);

test.each<[string, Partial<ServerSettings>]>([
  ['127.0.0.1', {}],
  ['::1', {}],
  ['localhost', {}],
  ['0.0.0.0', { users: { shop: 'password' } }],
  ['0.0.0.0', { tls: { current: () => ({ requestCert: true }) } }],
  ['0.0.0.0', { isInsecure: true }],
])('a Redis port on %s with %j is allowed', async (host, settings) => {
  await expect(check(host, settings)).resolves.toBeUndefined();
});
