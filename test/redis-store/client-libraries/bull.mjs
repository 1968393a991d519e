import Queue from 'bull';

const queue = new Queue('jobs', process.argv[2]);
queue.process(async ({ data }) => data.n * 2);
const jobs = await Promise.all([1, 2, 3].map((n) => queue.add({ n })));
console.log(JSON.stringify(await Promise.all(jobs.map((job) => job.finished()))));
process.exit();
