import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '../connections/connection.js';
import { DEFAULT_ELECTION_TIMEOUT_MS, startEtcd } from '../connections/etcd.js';
import { EtcdConnection } from '../connections/etcd-connection.js';
import type { Served } from '../connections/server.js';
import { versionOf } from '../connections/server-process.js';
import { startStore, THREE_NODES } from '../connections/store.js';
import { keyOf } from '../pauses/open-loop.js';
import { STORE } from '../publish/results.js';
import type { Run } from '../publish/run.js';

const RATES_PER_SECOND = [100, 200, 400, 800, 1600, 3200, 6400, 12_800] as const;
/** The number of rates that share `--duration`. */
const STEPS_PER_DURATION = 4;
export const DEADLINE_MS = 5000;
export const MAX_PENDING_CALLS = 8000;
const ETCD_CONNECTIONS = 64;
/** etcd allows no more writes in a transaction. */
export const KEYS = Array.from({ length: 128 }, (_, i) => keyOf(i));

type Writer = Connection | EtcdConnection;

/** Returns a function that runs one step of an open-loop load. Calls that are pending at its end continue into the next step. */
const steppedLoad = (writers: readonly Writer[]) => {
  const idle = Array.from({ length: MAX_PENDING_CALLS }, (_, i) => writers[i % writers.length]!);
  let successes: { readonly at: number; readonly ms: number }[] = [];
  const call = async (dueAt: number): Promise<void> => {
    const writer = idle.shift();
    if (writer === undefined) return;
    const [{ status }] = await Promise.allSettled([writer.putAll(KEYS)]);
    const at = performance.now();
    if (status === 'fulfilled' && at - dueAt <= DEADLINE_MS) successes.push({ at, ms: at - dueAt });
    idle.push(writer);
  };
  return async (offeredPerSecond: number, seconds: number) => {
    successes = [];
    const start = performance.now();
    const [middle, end] = [start + 500 * seconds, start + 1000 * seconds];
    for (let dueAt = start; performance.now() < end; await sleep(1))
      for (const now = performance.now(); dueAt <= now; dueAt += 1000 / offeredPerSecond) void call(dueAt);
    const latencies = successes.flatMap(({ at, ms }) => (at > middle && at <= end ? ms : [])).sort((a, b) => a - b);
    const quantile = (fraction: number): number => latencies[Math.floor((latencies.length - 1) * fraction)] ?? 0;
    return { offeredPerSecond, perSecond: latencies.length / (seconds / 2), p50ms: quantile(0.5), p99ms: quantile(0.99) };
  };
};

/** Measures the successful calls of the store and of etcd at rising rates, and then at the lowest rate again. */
export const measureOverload = async (run: Run): Promise<void> => {
  const measure = async (system: string, { servers, port }: Served, type: typeof Connection | typeof EtcdConnection, count: number) => {
    const writers: Writer[] = [];
    try {
      while (writers.length < count) writers.push(await type.to(port, 'x'.repeat(run.bytes)));
      const [step, seconds, [lowest]] = [steppedLoad(writers), run.duration / STEPS_PER_DURATION, RATES_PER_SECOND];
      await step(lowest, run.warmup / 2);
      for (const rate of RATES_PER_SECOND) run.record({ system, callers: 1, ...(await step(rate, seconds)) });
      // The calls of the highest rate need this time to end.
      await step(lowest, seconds / 2);
      run.record({ system, callers: 1, isAfterOverload: true, ...(await step(lowest, seconds)) });
    } finally {
      for (const writer of writers) writer.close();
      await Promise.all(servers.map((server) => server.stop()));
    }
  };
  await run.attempt(STORE, async () => {
    const parts = { protocol: 'multi-paxos', transport: 'tcp', storage: 'file' } as const;
    await measure(STORE, await startStore(parts, run.newDirectory(), THREE_NODES, { maxclients: 10_000 }), Connection, MAX_PENDING_CALLS);
  });
  await run.attempt('etcd', async () => {
    const served = await startEtcd(run.newDirectory(), DEFAULT_ELECTION_TIMEOUT_MS);
    await measure(`etcd ${versionOf('etcd')}`, served, EtcdConnection, ETCD_CONNECTIONS);
  });
};
