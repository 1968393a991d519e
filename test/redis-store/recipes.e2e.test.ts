import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { blocksOf } from '../docs/blocks.js';
import { ProcessCluster } from '../support/process-cluster.js';
import type { Program } from '../support/program.js';
import { addClientLibraries } from './support/client-libraries.js';

/** The operation that each recipe of the README repeats, in their order. Broken connections emit errors, which are expected. */
const OPERATIONS = [
  "queue.on('error', () => {}); worker.on('error', () => {}); const work = () => queue.add('mail', {});",
  "redis.on('error', () => {}); const work = () => redis.incr('ioredis');",
  "redis.on('error', () => {}); const work = () => redis.incr('node-redis');",
];
const LOOP = `
for (;;) {
  await work().then(() => console.log('worked'), () => {});
  await new Promise((resolve) => setTimeout(resolve, 300));
}
`;

/** Waits for two more operations of each program, because the first may have completed before this call. */
const progress = (programs: readonly Program[]): Promise<unknown> =>
  Promise.all(programs.map((program) => program.prints(/worked.*worked/s, program.output.length)));

test('clients configured as in the README survive the death of any node, and those of ioredis also its suspension', async () => {
  const cluster = await ProcessCluster.start();
  addClientLibraries(cluster.directory);
  const recipes = blocksOf('packages/redis-store/README.md').filter(({ language }) => language === 'js');
  expect(recipes).toHaveLength(OPERATIONS.length);
  const ports = JSON.stringify(cluster.ids.map((id) => cluster.clientPort(id)));
  const programs = recipes.map(({ code }, i) => {
    // A recipe that kept its default ports would connect to another server.
    expect(code).toContain('[7001, 7002, 7003]');
    const file = join(cluster.directory, `recipe-${i}.mjs`);
    writeFileSync(file, `${code.replace('[7001, 7002, 7003]', ports)}\n${OPERATIONS[i]}${LOOP}`);
    return cluster.program(file);
  });

  for (const id of cluster.ids) {
    await progress(programs);
    await cluster.kill(id);
    await progress(programs);
    await cluster.start(id);
  }
  const withSocketTimeout = programs.slice(0, 2);
  for (const id of cluster.ids) {
    await cluster.pause(id, () => progress(withSocketTimeout));
    await progress(withSocketTimeout);
  }
});
