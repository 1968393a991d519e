import { onTestFinished } from 'vitest';
import type { Backend } from '../../../packages/redis-store/src/server/backend-interface.js';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { DEFAULT_SETTINGS, type ServerSettings } from '../../../packages/redis-store/src/server/settings.js';
import { backendOf, LocalClient } from './local-client.js';

/** A door of its own in front of a store, until the test is over; resolves with its port. */
export const openDoor = async (
  settings: Partial<ServerSettings> = {},
  store = new LocalClient(),
  backend: Partial<Backend> = {},
): Promise<number> => {
  const server = new RedisServer({ ...backendOf(store), ...backend }, { ...DEFAULT_SETTINGS, ...settings });
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  return port;
};
