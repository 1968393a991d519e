import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NatsServer } from '../../../../packages/redis-store/dist/cluster/nats-server.js';
import { NodeProcess } from '../../../../packages/redis-store/dist/cluster/node-process.js';
import { fetchInfo, oneShotClient } from '../../../../packages/redis-store/dist/cluster/redis-info-client.js';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { hasLeader } from '../../../../packages/redis-store/dist/config.js';
import { NO_SECURITY_ENV } from '../../../../packages/redis-store/dist/environment-security.js';
import { agreementOf } from '../agreements.js';
import type { StoreParts } from '../contender.js';
import type { Served, Server } from './server.js';
import { until } from './until.js';

/** A node of a store, as a process. */
export interface StoreServer extends Server {
  readonly id: string;
  /** Where its clients connect. */
  readonly port: number;
}

/** The roles of each node, by id (default: all). Every node is also a proposer, because only proposers have a client port. */
export type Layout = Readonly<Record<string, readonly ('leader' | 'acceptor' | 'learner')[] | undefined>>;

/** The layout that `npm start` runs. */
export const THREE_NODES: Layout = { a: undefined, b: undefined, c: undefined };

export const startStore = async (
  { protocol, transport, storage }: StoreParts,
  directory: string,
  layout = THREE_NODES,
  settings?: { readonly maxmemory?: number; readonly maxclients?: number },
): Promise<Served & { readonly nodes: readonly StoreServer[] }> => {
  mkdirSync(directory, { recursive: true });
  const ids = Object.keys(layout);
  const ports = await freePorts(2 * ids.length);
  const [redis, peers] = [ports.slice(0, ids.length), ports.slice(ids.length)];
  const configFile = join(directory, 'kv.json');
  const nats = transport === 'nats' ? await NatsServer.start() : undefined;
  const servers = nats && { servers: [nats.url] };
  const nodes = Object.entries(layout).map(([id, roles], i) => ({
    id,
    redis: `127.0.0.1:${redis[i]}`,
    ...(transport !== 'nats' && { address: `tcp://127.0.0.1:${peers[i]}` }),
    ...(roles && { roles: ['proposer', ...roles] }),
  }));
  const config = { cluster: 'bench', ...agreementOf(protocol), transport, ...servers, storage, data: 'data', nodes };
  writeFileSync(configFile, JSON.stringify({ ...config, redis: settings }));
  const processes = ids.map((id) => new NodeProcess({ id, configFile, onLine: () => {}, environment: NO_SECURITY_ENV }));
  await Promise.all(processes.map(({ listening }) => listening));
  const served = processes.map((node, i) => {
    const port = redis[i]!;
    return { id: ids[i]!, port, cpu: () => cpuAt(port), stop: () => node.stop() };
  });
  const first = hasLeader(agreementOf(protocol).protocol) ? await leaderAt(redis[0]!) : 'a';
  const { port } = served.find(({ id }) => id === first)!;
  // The CPU time of a NATS server is not counted.
  const all = nats === undefined ? served : [...served, { cpu: async () => 0, stop: () => nats.stop() }];
  return { servers: all, port, nodes: served };
};

/** Returns the CPU time that a node of the store reports. */
const cpuAt = async (port: number): Promise<number> => {
  const redis = oneShotClient({ host: '127.0.0.1', port });
  try {
    const info = await redis.info('cpu');
    const seconds = (name: string): number => Number(new RegExp(`^${name}:(.*)$`, 'm').exec(info)?.[1]);
    return (seconds('used_cpu_sys') + seconds('used_cpu_user')) * 1e6;
  } finally {
    redis.disconnect();
  }
};

const leaderAt = (port: number): Promise<string> =>
  until('the store had no leader', async () => (await fetchInfo({ host: '127.0.0.1', port }))?.leader || undefined);
