import { Queue, QueueEvents, Worker } from 'bullmq';

const { hostname: host, port } = new URL(process.argv[2]);
const connection = { host, port: Number(port), maxRetriesPerRequest: null };
const queue = new Queue('jobs', { connection });
const events = new QueueEvents('jobs', { connection });
new Worker('jobs', async ({ data }) => data.n * 2, { connection });
await events.waitUntilReady();
const jobs = await queue.addBulk([1, 2, 3].map((n) => ({ name: 'double', data: { n } })));
const late = await queue.add('double', { n: 4 }, { delay: 50, priority: 2 });
const results = await Promise.all([...jobs, late].map((job) => job.waitUntilFinished(events)));
const { completed, waiting } = await queue.getJobCounts();
console.log(JSON.stringify([...results, completed, waiting]));
process.exit();
