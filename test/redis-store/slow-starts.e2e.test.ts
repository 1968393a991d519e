import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test as base } from 'vitest';
import { Workshop } from './support/program.js';

/** Each waits for what is said every few seconds: they do so side by side, and so each has a workshop of its own. */
const test = base.extend<{ workshop: Workshop }>({
  // biome-ignore lint/correctness/noEmptyPattern: Vitest reads from the pattern what a fixture depends on.
  workshop: async ({}, use) => {
    const workshop = await Workshop.open();
    await use(workshop);
    await workshop.close();
  },
});

test.concurrent('npm start reports a slow node as recovering if it has data, and otherwise as starting', async ({ workshop, expect }) => {
  const preload = join(workshop.directory, 'slow.mjs');
  writeFileSync(preload, `if (process.argv.includes('a')) await new Promise(() => setInterval(() => {}, 1e9));`);
  const environment = { NODE_OPTIONS: `--import=${pathToFileURL(preload)}` };
  const start = workshop.programWith(environment, 'start.js', '--config', workshop.configFile);
  await start.prints(/node a: still starting \(\d+ s\)\n/);
  expect(start.output).not.toMatch(/still recovering|node b: still/);
  start.child.kill('SIGINT');
  expect(await start.code).toBe(0);
  const data = join(workshop.directory, 'data/a');
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, 'IDENTITY'), '');
  const again = workshop.programWith(environment, 'start.js', '--config', workshop.configFile);
  await again.prints(/node a: still recovering its data \(\d+ s\)\n/);
  again.child.kill('SIGINT');
  expect(await again.code).toBe(0);
});

test.concurrent('npm start reports that no node leads yet', async ({ workshop, expect }) => {
  const taken = createServer().listen(workshop.ports[5], '127.0.0.1');
  try {
    const start = workshop.program('start.js', '--config', workshop.configFile);
    await start.prints(/Node c did not start; the other nodes continue\. node c cannot listen at tcp:.*: the address is in use/);
    await start.prints(
      /no node leads yet \(\d+ s\): waiting for c, which has never run this group: the first start needs every voting node once/,
    );
    start.child.kill('SIGINT');
    expect(await start.code).toBe(0);
  } finally {
    taken.close();
  }
});

test.concurrent('npm start reports the address of an unreachable NATS server', async ({ workshop, expect }) => {
  const server = `127.0.0.1:${workshop.ports[3]}`;
  const file = workshop.write('nats.json', { transport: 'nats', servers: [server], nodes: [{ id: 'a' }] });
  const start = workshop.program('start.js', '--verbose', '--config', file);
  await start.prints(`waiting for a NATS server: ${server}: connection refused (ECONNREFUSED). Start one`);
  await start.prints(`node a: still starting, or finding no NATS server at ${server} (`);
  await start.prints(`or finds no server at ${server} (`);
  start.child.kill('SIGINT');
  expect(await start.code).toBe(0);
});
