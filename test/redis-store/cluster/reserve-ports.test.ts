import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { freePorts, isFree } from '../../../packages/redis-store/src/cluster/reserve-ports.js';

test('a port stays reserved while nothing listens on it', async () => {
  const [port] = (await freePorts(1)) as [number];
  expect(await isFree(port)).toBe(true);
  const rival = createSocket('udp4').bind(port, '127.0.0.1');
  const [error] = await once(rival, 'error');
  rival.close();
  expect(error).toMatchObject({ code: 'EADDRINUSE' });
});
