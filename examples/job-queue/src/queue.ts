import type { ConnectionOptions } from 'bullmq';
import type { Door } from './nodes.js';

export const QUEUE = 'invoices';

/** What a producer or a worker is started with. */
export interface Settings {
  readonly doors: readonly Door[];
}

/** Any node will do, and if it dies, any other. They answer as Sentinels do; `name` may be any. */
export const connectionTo = (doors: readonly Door[]): ConnectionOptions => ({
  sentinels: [...doors],
  name: 'synod',
  maxRetriesPerRequest: null,
  sentinelRetryStrategy: () => 100,
  // A machine that dies closes no connection. Between 11 and 13 s, BullMQ closes it itself, and must not be disturbed.
  socketTimeout: 15_000,
  sentinelCommandTimeout: 1000,
  // Without a majority, commands wait: a job would count as failed if its end cannot be written.
  reconnectOnError: ({ message }: Error) => /^(UNAVAILABLE|TIMEOUT)/.test(message) && 2,
});
