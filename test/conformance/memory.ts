import { MemoryNetwork, MemoryStorage } from '@synod/core';
import type { StorageUnderTest, TransportUnderTest } from '@synod/core/testing';
import { asyncScheduler, type SchedulerAction, type SchedulerLike, Subscription } from 'rxjs';
import { MemoryTransport } from '../../packages/core/src/transport/memory-transport.js';

/** The scheduler of a stalled node. Immediate work never runs; delayed work belongs to the network, and does. */
const standstill: SchedulerLike = {
  now: () => 0,
  schedule<T>(work: (this: SchedulerAction<T>, state?: T) => void, delay = 0, state?: T): Subscription {
    return delay > 0 ? asyncScheduler.schedule(work, delay, state as T) : Subscription.EMPTY;
  },
};

export const memoryTransports: TransportUnderTest = {
  name: 'memory',
  capabilities: { clients: true },
  reaches: true,
  broadcasts: true,
  // Its limit is 64 MiB, which take a busy machine seconds to copy and compare.
  timeout: 60_000,
  create: async () => {
    const network = new MemoryNetwork();
    let machines = 0;
    return {
      transport: (node) => new MemoryTransport(node, network),
      newcomer: (node) => new MemoryTransport(node, network, undefined, `${node}-${++machines}`),
      stall: async (node) => {
        const transport = new MemoryTransport(node, network, standstill);
        transport.start();
        return async () => void transport.stop();
      },
      close: async () => {},
    };
  },
};

export const memoryStorages: StorageUnderTest = {
  name: 'memory',
  capabilities: { durable: false },
  create: async () => {
    const storage = new MemoryStorage();
    return { storage: () => storage, close: async () => {} };
  },
};
