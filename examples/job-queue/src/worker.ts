import { settingsOf, tell } from '@synod/example-processes';
import { Worker } from 'bullmq';
import { connectionTo, QUEUE, type Settings } from './queue.ts';

/** Reported when the worker has written an invoice. */
export interface Written {
  readonly is: 'written';
  readonly order: number;
}

const { doors } = settingsOf<Settings>();
const worker = new Worker<{ readonly order: number }>(
  QUEUE,
  async ({ data: { order } }) => {
    tell({ is: 'written', order } satisfies Written);
  },
  // A job that was assigned to a worker but never reached it is reassigned after this time, in ms.
  { connection: connectionTo(doors), concurrency: 5, lockDuration: 10_000, stalledInterval: 5_000 },
);
worker.on('error', () => {});
process.once('disconnect', () => process.exit(0));
