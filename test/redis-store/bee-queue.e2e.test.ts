import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { addClientLibraries } from './support/client-libraries.js';

test('bee-queue runs every acknowledged job while each node is killed in turn', async () => {
  const cluster = await ProcessCluster.start();
  addClientLibraries(cluster.directory);
  const url = `redis://127.0.0.1:${cluster.clientPort('a')}`;
  const program = cluster.spawn([process.execPath, 'bee-queue.mjs', url], {}, cluster.directory);
  const added = (): number => program.output.match(/^added /gm)?.length ?? 0;
  const tenMoreJobs = () => program.prints(`added ${added() + 10}\n`);
  for (const id of ['b', 'a', 'c']) {
    await tenMoreJobs();
    await cluster.kill(id);
    await cluster.start(id);
  }
  await tenMoreJobs();
  expect(await program.kill('SIGINT')).toBe(0);
  expect(program.output).toContain(`done ${added()}\n`);
});
