import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bee-queue';

/** Adds jobs until SIGINT. Prints each acknowledgment, and finally the number of jobs that ran. */
const [url] = process.argv.slice(2);
let isAdding = true;
process.once('SIGINT', () => (isAdding = false));
const queue = new Queue('jobs', { redis: { url, retry_strategy: () => 100 }, stallInterval: 3_000 });
queue.on('error', () => {});
/** Repeats a call until it succeeds. */
const insist = async (call) => {
  while (
    !(await call().then(
      () => true,
      () => false,
    ))
  )
    await sleep(100);
};
// A worker whose first check fails never starts.
await insist(() => queue.checkStalledJobs());
const done = new Set();
queue.process(5, async ({ id }) => void done.add(id));
// Checks are so frequent that a node dies during a check. Given a callback, bee-queue would leave that error unhandled, which ends the process.
queue.checkStalledJobs(20).catch(() => {});

let count = 0;
while (isAdding) {
  const n = ++count;
  // With an id of its own, a job that is saved again is still one job.
  await insist(() => queue.createJob({ n }).setId(`job-${n}`).save());
  console.log(`added ${n}`);
  await sleep(100);
}
while (done.size < count) await sleep(50);
console.log(`done ${done.size}`);
process.exit();
