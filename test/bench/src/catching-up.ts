import { setTimeout as sleep } from 'node:timers/promises';
import { fetchInfo } from '../../../packages/redis-store/dist/cluster/redis-info-client.js';
import type { ThrowawayStore } from '../../../packages/redis-store/dist/cluster/throwaway-store.js';
import { fill } from './filling.js';
import { CLIENTS, rateOf, type WritingOptions, withWrittenStore } from './written-store.js';

/** The size of each value that the node misses. */
const VALUE_BYTES = 4096;
/** The timeout for catching up, in seconds. */
const TIMEOUT_SECONDS = 600;
/** The fraction of `megabytes` that the node already has, because it may be sent more than it missed. */
const HAD = 0.05;

/** Measures how long a node takes to catch up on `megabytes` of missed writes, and the effect on 64 clients that keep writing. */
export const measureCatchingUp = (megabytes: number, options: WritingOptions): Promise<string> =>
  withWrittenStore(options, async ({ store, leader, other, port, write, writeDuring }) => {
    const { seconds, warmup } = options;
    const values = Math.ceil((megabytes * 1e6) / VALUE_BYTES);
    await fill(port, Math.ceil(values * HAD), VALUE_BYTES);
    await store.kill(other);
    await fill(port, values, VALUE_BYTES);
    await write(warmup);
    const before = await write(seconds);
    const { took, writes, longestMs } = await writeDuring(() => catchUp(store, other, leader));
    const after = await write(seconds);
    return (
      `${megabytes} MB missed, ${CLIENTS} clients: caught up ${took.toFixed(1)} s after the start; ${rateOf(...writes)} writes a second ` +
      `meanwhile, the longest of them ${longestMs.toFixed(0)} ms; ${rateOf(before)} before, ${rateOf(after)} afterwards`
    );
  });

/** Starts the node, and completes when it has executed what the leader had a moment earlier. */
const catchUp = async (store: ThrowawayStore, id: string, leader: string): Promise<void> => {
  const began = performance.now();
  await store.start(id);
  const appliedOf = async (node: string): Promise<number | undefined> => (await fetchInfo(store.redisAddresses.get(node)!))?.applied;
  while (performance.now() - began < 1000 * TIMEOUT_SECONDS) {
    const goal = await appliedOf(leader);
    const applied = await appliedOf(id);
    if (goal !== undefined && applied !== undefined && applied >= goal) return;
    await sleep(50);
  }
  throw new Error(`node ${id} has not caught up within ${TIMEOUT_SECONDS} s: ${store.lastOutput().join('; ')}`);
};
