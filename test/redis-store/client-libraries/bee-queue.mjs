import { setTimeout as sleep } from 'node:timers/promises';
import Queue from 'bee-queue';

/** So many jobs, ms apart; each is told once it is acknowledged, and in the end how many were done. */
const [url, count, pace] = process.argv.slice(2);
const queue = new Queue('jobs', { redis: { url, retry_strategy: () => 100 }, stallInterval: 3_000 });
queue.on('error', () => {});
/** Until the store has answered. */
const insist = async (call) => {
  while (
    !(await call().then(
      () => true,
      () => false,
    ))
  )
    await sleep(100);
};
// A worker whose first check fails never begins.
await insist(() => queue.checkStalledJobs());
const done = new Set();
queue.process(5, async ({ id }) => void done.add(id));
// So often that a node dies during a check. Given a callback, bee-queue would leave that error unhandled, which ends the process.
queue.checkStalledJobs(20).catch(() => {});

for (let n = 1; n <= Number(count); n++) {
  // With an id of its own, a job that is saved again is still one job.
  await insist(() => queue.createJob({ n }).setId(`job-${n}`).save());
  console.log(`added ${n}`);
  await sleep(Number(pace));
}
while (done.size < Number(count)) await sleep(50);
console.log(JSON.stringify(done.size));
process.exit();
