import { Redis } from 'ioredis';
import { onTestFinished, vi } from 'vitest';
import { ProcessCluster } from '../../support/process-cluster.js';
import { EVENTUALLY } from '../support/cluster.js';

/** Starts a store whose nodes have this `maxmemory`, with the command `redis-store node`. */
export const launchStore = async (ids: readonly string[], maxmemory: number): Promise<ProcessCluster> => {
  const cluster = await ProcessCluster.start({
    ids,
    config: { redis: { maxmemory } },
    launch: (id, each) => {
      const { command, ready } = each.storeLaunch(id, 'command.js');
      return { command: command.toSpliced(2, 0, 'node'), ready };
    },
  });
  // A new store takes writes once it has a leader.
  for (const id of ids) await vi.waitFor(() => cluster.call(id, 'LPOP', 'none'), EVENTUALLY);
  return cluster;
};

/** Returns a client of a server on loopback. It reconnects, and resends unanswered commands. */
export const clientOf = (port: number): Redis => {
  const redis = new Redis({ host: '127.0.0.1', port, protocol: 2, maxRetriesPerRequest: null });
  onTestFinished(() => redis.disconnect());
  return redis.on('error', () => {});
};

/** Sends a command, and resolves with its reply or with `(error) …`. */
export const send = (redis: Redis, [name, ...args]: readonly (string | number)[]): Promise<unknown> =>
  redis.call(String(name), ...args).catch(({ message }: Error) => `(error) ${message}`);

/** Returns the numeric fields of INFO. */
export const infoOf = async (redis: Redis): Promise<Readonly<Record<string, number>>> =>
  Object.fromEntries([...(await redis.info()).matchAll(/^(\w+):([\d.]+)\r$/gm)].map(([, name, value]) => [name, Number(value)]));
