import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startRedis } from '../connections/redis-process.js';
import { createStore, type StoreOptions } from '../filling.js';
import type { BenchOptions } from '../options.js';

const WORKER = fileURLToPath(new URL('job-worker.js', import.meta.url));

/** Jobs that one process does at the same time. */
const CONCURRENCY = 50;
/** More jobs than any worker completes in that time. */
const JOBS_PER_SECOND = 2_500;
const MAX_WARMUP_SECONDS = 600;

/** One run of a worker process. */
export interface Jobs {
  readonly port: number;
  /** The jobs in the queue at the start. The run ends after the last job, or after its duration. */
  readonly jobs: number;
  readonly seconds: number;
  readonly concurrency: number;
}

export interface Worked {
  readonly jobsPerSecond: number;
}

const work = async (jobs: Jobs): Promise<number> => {
  const worker = fork(WORKER, [JSON.stringify(jobs)], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const died = once(worker, 'exit').then(([code]) => {
    throw new Error(`the worker ended with code ${code}`);
  });
  died.catch(() => {});
  const [{ jobsPerSecond }] = (await Promise.race([once(worker, 'message'), died])) as [Worked];
  return jobsPerSecond;
};

const median = (values: readonly number[]): number => values.toSorted((one, other) => one - other)[values.length >> 1]!;

/** Measures the BullMQ jobs per second of one worker process, alternating between the store and one Redis that syncs each write. */
export const measureQueue = async (options: StoreOptions & Pick<BenchOptions, 'seconds' | 'warmup' | 'pairs'>): Promise<string> => {
  const { seconds, warmup, pairs } = options;
  mkdirSync(resolve(options.directory), { recursive: true });
  const folder = mkdtempSync(join(resolve(options.directory), 'bench-'));
  const store = await createStore(options);
  const redis = await startRedis(folder);
  try {
    await store.start(...store.redisAddresses.keys());
    const { port } = store.redisAddresses.get(await store.leader())!;
    const run = (at: number, length: number): Promise<number> =>
      work({ port: at, jobs: Math.ceil(JOBS_PER_SECOND * length), seconds: length, concurrency: CONCURRENCY });
    // V8 needs about 10,000 jobs to optimize the scripts, so the warm-up is a number of jobs, not a duration.
    const warmupJobs = { jobs: Math.ceil(JOBS_PER_SECOND * warmup), seconds: MAX_WARMUP_SECONDS, concurrency: CONCURRENCY };
    if (warmup > 0) for (const at of [port, redis.port]) await work({ port: at, ...warmupJobs });
    const [ours, theirs]: [number[], number[]] = [[], []];
    for (let pair = 0; pair < pairs; pair++) {
      ours.push(await run(port, seconds));
      theirs.push(await run(redis.port, seconds));
    }
    const ratio = median(ours.map((each, i) => each / theirs[i]!));
    return (
      `${median(ours).toFixed(0)} jobs of BullMQ a second on three nodes, ${median(theirs).toFixed(0)} on one Redis that syncs each write: ` +
      `${ratio.toFixed(2)} of it (one worker process, ${CONCURRENCY} jobs at a time)`
    );
  } finally {
    await Promise.all([store.destroy(), ...redis.servers.map((server) => server.stop())]);
    rmSync(folder, { recursive: true, force: true });
  }
};
