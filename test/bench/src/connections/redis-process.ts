import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { Served } from './server.js';
import { ServerProcess } from './server-process.js';

/** Starts one unreplicated Redis process, which syncs every write before it replies. */
export const startRedis = async (directory: string): Promise<Served> => {
  const [port] = (await freePorts(1)) as [number];
  const settings = { port, bind: '127.0.0.1', dir: directory, save: '', appendonly: 'yes', appendfsync: 'always', maxclients: 20_000 };
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const server = await ServerProcess.start('redis-server', args, /ready to accept connections/i, 'apt-get install redis-server');
  return { servers: [server], port };
};
