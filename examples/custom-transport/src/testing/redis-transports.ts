import { transportDriverUnderTest } from 'synod/core/testing';
import { redisTransport } from '../redis-transport.ts';
import { startRedis } from './redis-server.ts';

export const redisTransports = transportDriverUnderTest({
  name: 'Redis',
  broker: true,
  addressing: true,
  async create() {
    const broker = await startRedis();
    return { transport: () => redisTransport(broker.url), broker, close: () => broker.kill() };
  },
});
