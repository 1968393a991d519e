import type { ConnectionOptions } from 'bullmq';
import type { Door } from './nodes.ts';

export const QUEUE = 'invoices';

/** The startup settings of a producer or a worker. */
export interface Settings {
  readonly doors: readonly Door[];
}

/** Connects to any node, and fails over to another. The nodes answer like Sentinels, and accept any `name`. */
export const connectionTo = (doors: readonly Door[]): ConnectionOptions => ({
  sentinels: [...doors],
  name: 'synod',
  maxRetriesPerRequest: null,
  sentinelRetryStrategy: () => 100,
  // A crashed machine closes no connection. BullMQ closes it itself after 11 to 13 s, so this timeout must not interfere.
  socketTimeout: 15_000,
  sentinelCommandTimeout: 1000,
  // Without a majority, commands wait: a job would count as failed if its completion could not be written.
  reconnectOnError: ({ message }: Error) => /^(UNAVAILABLE|TIMEOUT)/.test(message) && 2,
});
