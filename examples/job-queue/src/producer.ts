import { setTimeout as sleep } from 'node:timers/promises';
import { settingsOf, tell } from '@synod/example-processes';
import { Queue } from 'bullmq';
import { connectionTo, QUEUE, type Settings } from './queue.ts';

/** Reported when the queue has acknowledged a job. */
export interface Added {
  readonly is: 'added';
  readonly order: number;
}

/** The interval between orders, in ms. */
const PACE = 20;

const queue = new Queue(QUEUE, { connection: connectionTo(settingsOf<Settings>().doors) });
// Broken connections are reopened automatically.
queue.on('error', () => {});
let isOpen = true;
process.once('message', () => {
  isOpen = false;
});

for (let order = 1; isOpen; order++) {
  // The job id deduplicates a job that is added again after a lost reply.
  await queue.add('invoice', { order }, { jobId: `order-${order}` });
  tell({ is: 'added', order } satisfies Added);
  await sleep(PACE);
}
await queue.close();
process.disconnect?.();
