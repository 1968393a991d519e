import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { byTier } from '../support/tier.js';
import { addClientLibraries } from './support/client-libraries.js';

/** How many jobs must be acknowledged before each kill, and after the last restart. */
const JOBS_PER_STEP = byTier(10, 50);

test('bee-queue runs every acknowledged job while each node is killed in turn', async () => {
  const cluster = await ProcessCluster.start();
  addClientLibraries(cluster.directory);
  const url = `redis://127.0.0.1:${cluster.clientPort('a')}`;
  const program = cluster.spawn([process.execPath, 'bee-queue.mjs', url], {}, cluster.directory);
  const added = (): number => program.output.match(/^added /gm)?.length ?? 0;
  const moreJobs = () => program.prints(`added ${added() + JOBS_PER_STEP}\n`);
  for (const id of ['b', 'a', 'c']) {
    await moreJobs();
    await cluster.kill(id);
    await cluster.start(id);
  }
  await moreJobs();
  expect(await program.kill('SIGINT')).toBe(0);
  expect(program.output).toContain(`done ${added()}\n`);
});
