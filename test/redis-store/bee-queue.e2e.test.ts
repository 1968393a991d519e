import { expect, test } from 'vitest';
import { ProcessCluster } from '../support/process-cluster.js';
import { addClientLibraries } from './support/client-libraries.js';

const JOBS = 200;

test('bee-queue runs every acknowledged job while each node is killed in turn', async () => {
  const cluster = await ProcessCluster.start();
  addClientLibraries(cluster.directory);
  const url = `redis://127.0.0.1:${cluster.clientPort('a')}`;
  const program = cluster.spawn([process.execPath, 'bee-queue.mjs', url, `${JOBS}`, '100'], {}, cluster.directory);
  for (const [i, id] of ['b', 'a', 'c'].entries()) {
    await program.prints(`added ${10 + 60 * i}\n`);
    await cluster.kill(id);
    await cluster.start(id);
  }
  expect(await program.ending()).toEqual([0, expect.stringContaining(`done ${JOBS}\n`)]);
});
