import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type NatsConnection } from 'nats';
import { findProgram, HOW_TO_GET_NATS_SERVER } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { Served } from './server.js';
import { ServerProcess } from './server-process.js';
import { until } from './until.js';

export const BUCKET = 'bench';
const NAMES = ['a', 'b', 'c'];

/** Syncs each write before it is acknowledged. Older servers refuse to start with this setting. */
const SYNC = 'sync_interval: always';

/** Starts three NATS servers with a replicated key-value bucket. Returns them with the port of the bucket's leader. */
export const startJetStream = async (directory: string): Promise<Served & { readonly syncs: boolean }> => {
  const ports = await freePorts(6);
  const routes = ports.slice(3).map((port) => `nats://127.0.0.1:${port}`);
  const syncs = knowsSync(directory);
  const start = (name: string, i: number): Promise<ServerProcess> => {
    const file = join(directory, `${name}.conf`);
    const configuration = `
      server_name: ${name}, listen: "127.0.0.1:${ports[i]}", max_payload: 8MB
      jetstream { store_dir: ${JSON.stringify(join(directory, name))}${syncs ? `, ${SYNC}` : ''} }
      cluster { name: bench, listen: "127.0.0.1:${ports[i + 3]}", routes: ${JSON.stringify(routes)} }`;
    writeFileSync(file, configuration);
    return ServerProcess.start('nats-server', ['--config', file], /Server is ready/, HOW_TO_GET_NATS_SERVER);
  };
  const servers = await Promise.all(NAMES.map(start));
  const connection = await connect({ servers: `127.0.0.1:${ports[0]}` });
  try {
    return { servers, port: ports[NAMES.indexOf(await createBucket(connection))]!, syncs };
  } finally {
    await connection.close();
  }
};

const knowsSync = (directory: string): boolean => {
  const server = findProgram('nats-server');
  if (server === undefined) return false;
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'sync.conf');
  writeFileSync(file, `jetstream { store_dir: ${JSON.stringify(directory)}, ${SYNC} }\n`);
  return spawnSync(server, ['--config', file, '-t']).status === 0;
};

/** Returns the bucket's leader, once the servers have elected their meta leader. */
const createBucket = (connection: NatsConnection): Promise<string> =>
  until('JetStream had no bucket', async () => {
    await connection.jetstream().views.kv(BUCKET, { replicas: NAMES.length });
    const manager = await connection.jetstreamManager();
    const { cluster } = await manager.streams.info(`KV_${BUCKET}`);
    return cluster?.leader || undefined;
  });
