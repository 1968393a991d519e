import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { accessFrom, connectToStore } from '../../../packages/redis-store/src/cluster/connect.js';
import { authority } from '../../support/certificates.js';
import { directory } from '../../support/machine.js';
import { startServer } from '../support/server.js';

const ping = async (port: number, flags: Parameters<typeof accessFrom>[0]): Promise<string> => {
  const redis = await connectToStore({ host: '127.0.0.1', port }, await accessFrom(flags));
  return redis.ping().finally(() => redis.disconnect());
};

test('--user and --pass authenticate, and a wrong password is reported', async () => {
  const port = await startServer({ users: { shop: 'secret' } });
  expect(await ping(port, { user: 'shop', pass: 'secret' })).toBe('PONG');
  await expect(ping(port, { user: 'shop', pass: 'wrong' })).rejects.toThrow('WRONGPASS');
});

test('--cacert refuses a server whose certificate has another issuer', async () => {
  const [own, other, place] = await Promise.all([authority(), authority(), directory()]);
  const { certificate, key } = await own.issue('kv', 'server');
  const tls = { cert: certificate, key };
  const port = await startServer({ tls: { current: () => tls } });
  writeFileSync(join(place, 'own.pem'), own.certificate);
  writeFileSync(join(place, 'other.pem'), other.certificate);
  expect(await ping(port, { cacert: join(place, 'own.pem') })).toBe('PONG');
  await expect(ping(port, { cacert: join(place, 'other.pem') })).rejects.toThrow(/certificate/);
});
