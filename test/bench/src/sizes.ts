import { setTimeout as sleep } from 'node:timers/promises';
import { fetchInfo } from '../../../packages/redis-store/dist/cluster/redis-info-client.js';
import { createStore, fill, type StoreOptions } from './filling.js';
import type { BenchOptions } from './options.js';
import { WorkerProcess } from './worker-process.js';

type Options = StoreOptions & Pick<BenchOptions, 'times'>;

/** Measures a store with this many keys: its write rate, the read latency during the writes, and a node's recovery time. */
export const measureSize = async (keys: number, options: Options): Promise<string> => {
  const { bytes, times } = options;
  const store = await createStore(options);
  let reader: WorkerProcess | undefined;
  try {
    const ids = [...store.redisAddresses.keys()];
    await store.start(...ids);
    const leader = await store.leader();
    const door = store.redisAddresses.get(leader)!;
    reader = await WorkerProcess.start({ role: 'connections', language: 'redis', port: door.port, bytes });
    const began = performance.now();
    let filledIn = 0;
    const filled = fill(door.port, keys, bytes, times).finally(() => {
      filledIn = (performance.now() - began) / 1000;
    });
    filled.catch(() => {});
    let longest = 0;
    const reads = { clients: 1, seconds: 1, bytes, reads: 1, key: 'key:0' };
    while (filledIn === 0) longest = Math.max(longest, (await reader.run(reads)).longestMs);
    await filled;
    const { applied } = (await fetchInfo(door))!;
    const other = ids.find((id) => id !== leader)!;
    await store.kill(other);
    const killed = performance.now();
    await store.start(other);
    while (((await fetchInfo(store.redisAddresses.get(other)!))?.applied ?? 0) < applied) await sleep(20);
    const startedIn = (performance.now() - killed) / 1000;
    return (
      `${keys} keys of ${bytes} bytes, each written ${times === 1 ? 'once' : `${times} times`}: ${((keys * times) / filledIn).toFixed(0)} a second, ` +
      `and the longest read meanwhile ${longest.toFixed(0)} ms; a node has them again ${startedIn.toFixed(1)} s after its process was killed`
    );
  } finally {
    await reader?.stop();
    await store.destroy();
  }
};
