import { oneShotClient } from '../../../packages/redis-store/dist/cluster/redis-info-client.js';
import { ThrowawayStore } from '../../../packages/redis-store/dist/cluster/throwaway-store.js';
import type { TransportName } from '../../../packages/redis-store/dist/config.js';
import { agreementOf } from './agreements.js';
import type { BenchOptions } from './options.js';

export type StoreOptions = Pick<BenchOptions, 'protocols' | 'transports' | 'storages' | 'directory' | 'bytes'>;

/** The options of a store, which uses the first entry of each list. */
export const createStore = ({ protocols, transports, storages, directory }: StoreOptions): Promise<ThrowawayStore> => {
  const transport = transports[0] as TransportName;
  return ThrowawayStore.create({ ...agreementOf(protocols[0]!), transport, storage: storages[0]!, within: directory }, () => {});
};

/** The commands in flight while a store is filled, and the max keys and bytes of one command. */
const FILL = { commands: 10, keys: 500, bytes: 1_000_000 };

/** Writes each of `keys` keys `times` times. */
export const fill = async (port: number, keys: number, bytes: number, times = 1): Promise<void> => {
  const redis = oneShotClient({ host: '127.0.0.1', port });
  const value = 'x'.repeat(bytes);
  const each = Math.max(1, Math.min(FILL.keys, Math.floor(FILL.bytes / Math.max(1, bytes))));
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < keys * times) {
      const first = next;
      next = Math.min(keys * times, first + each);
      await redis.mset(Array.from({ length: next - first }, (_, i) => [`key:${(first + i) % keys}`, value]).flat());
    }
  };
  await Promise.all(Array.from({ length: FILL.commands }, write)).finally(() => redis.disconnect());
};
