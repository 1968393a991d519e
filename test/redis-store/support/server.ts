import { onTestFinished } from 'vitest';
import type { Backend } from '../../../packages/redis-store/src/server/backend-interface.js';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { DEFAULT_SETTINGS, type ServerSettings } from '../../../packages/redis-store/src/server/settings.js';
import { backendOf, LocalClient } from './local-client.js';

/** Starts a Redis server in front of a store until the test ends, and resolves with its port. */
export const startServer = async (
  settings: Partial<ServerSettings> = {},
  store = new LocalClient(),
  backend: Partial<Backend> = {},
): Promise<number> => {
  const server = new RedisServer({ ...backendOf(store), ...backend }, { ...DEFAULT_SETTINGS, ...settings });
  const port = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  return port;
};
