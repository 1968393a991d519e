import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import type { Load } from '../closed-loop.js';
import { ServerProcess } from '../connections/server-process.js';

/**
 * Measures the writes per second of three dqlite nodes with dqlite's own benchmark, whose callers run in the leader. Writes that fail,
 * as most do with many callers, do not count. Rejects with `NotInstalledError`.
 */
export const dqliteRate = async (place: string, { clients, seconds, bytes }: Load): Promise<number> => {
  const directory = mkdtempSync(join(place, 'dqlite-'));
  const [first, ...others] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, ...string[]];
  const duration = Math.ceil(seconds);
  const start = (
    address: string,
    settings: Readonly<Record<string, string | number | boolean>>,
    ready?: RegExp,
  ): Promise<ServerProcess> => {
    const args = Object.entries({ dir: directory, db: address, ...settings }).map(([name, value]) => `--${name}=${value}`);
    return ServerProcess.start('dqlite-benchmark', args, ready, 'apt-get install go-dqlite');
  };
  const load = { driver: true, cluster: [first, ...others].join(), duration, workers: clients, 'value-size': bytes };
  const starts = [start(first, load, /Benchmark done/), ...others.map((address) => start(address, { join: first }))];
  try {
    await Promise.all(starts);
    const results = join(directory, first, 'results');
    const counts = readdirSync(results).map((name) => Number(/^n (\d+)$/m.exec(readFileSync(join(results, name), 'utf8'))?.[1]));
    return counts.reduce((sum, count) => sum + count, 0) / duration;
  } finally {
    for (const started of await Promise.allSettled(starts)) if (started.status === 'fulfilled') await started.value.stop();
    rmSync(directory, { recursive: true, force: true });
  }
};
