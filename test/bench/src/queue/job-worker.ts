import { Queue, Worker } from 'bullmq';
import type { Jobs, Worked } from './measure.js';

/** Processes the jobs of one run. It is a separate process, so that it does not slow down the benchmark's main process. */
const { port, jobs, seconds, concurrency } = JSON.parse(process.argv[2]!) as Jobs;
const connection = { host: '127.0.0.1', port, maxRetriesPerRequest: null };
const name = `jobs-${process.pid}`;
const queue = new Queue(name, { connection });
const AT_ONCE = 500;
for (let first = 0; first < jobs; first += AT_ONCE)
  await queue.addBulk(Array.from({ length: Math.min(AT_ONCE, jobs - first) }, (_, i) => ({ name: 'job', data: { number: first + i } })));

let done = 0;
let end: () => void = () => {};
const ended = new Promise<void>((resolve) => {
  end = resolve;
});
const worker = new Worker(name, async ({ data }) => data.number, { connection, concurrency, autorun: false });
worker.on('completed', () => {
  if (++done === jobs) end();
});
await worker.waitUntilReady();
const began = performance.now();
// A rate of 0 has no ratio, so a run lasts until at least one job is done.
setTimeout(() => (done > 0 ? end() : worker.once('completed', end)), 1000 * seconds);
void worker.run();
await ended;
const worked: Worked = { jobsPerSecond: (1000 * done) / (performance.now() - began) };
process.send!(worked, () => process.exit(0));
