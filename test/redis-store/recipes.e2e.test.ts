import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { type Door, Nodes } from '../../examples/job-queue/src/nodes.js';
import { freePlaces } from '../../examples/processes/src/free-places.js';
import { blocksOf } from '../docs/blocks.js';

const PACKAGES = ['bullmq@6', 'ioredis@6', 'redis@5'];

/** What each recipe of the README goes on with here, in their order. Connections that break are errors, which are expected. */
const WORK = [
  "queue.on('error', () => {}); worker.on('error', () => {}); const work = () => queue.add('mail', {});",
  "redis.on('error', () => {}); const work = () => redis.incr('ioredis');",
  "redis.on('error', () => {}); const work = () => redis.incr('node-redis');",
];
/** Says so each time that it has got something done. */
const FOREVER = `
for (;;) {
  await work().then(() => console.log('worked'), () => {});
  await new Promise((resolve) => setTimeout(resolve, 50));
}
`;

test('clients that are set up as the README says go on, whichever node dies, and those of ioredis also if it falls silent', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-recipes-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const run = promisify(execFile);
  await run('npm', ['init', '--yes'], { cwd: directory });
  await run('npm', ['install', '--no-audit', '--no-fund', ...PACKAGES], { cwd: directory });

  const ids = ['a', 'b', 'c'];
  const { peers, doors: places } = await freePlaces(ids);
  const ports = ids.map((id) => Number(places[id]!.split(':').at(-1)));
  const doors = Object.fromEntries(ids.map((id, i): [string, Door] => [id, { host: '127.0.0.1', port: ports[i]! }]));
  const nodes = new Nodes(directory, doors, peers);
  onTestFinished(() => nodes.kill(...ids));
  await nodes.start(...ids);

  const recipes = blocksOf('packages/redis-store/README.md').filter(({ language }) => language === 'js');
  expect(recipes).toHaveLength(WORK.length);
  const programs = recipes.map(({ code }, i): ChildProcess => {
    const file = join(directory, `${i}.mjs`);
    writeFileSync(file, `${code.replace('[7001, 7002, 7003]', JSON.stringify(ports))}${WORK[i]}${FOREVER}`);
    const program = spawn(process.execPath, [file], { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void program.kill('SIGKILL'));
    return program;
  });
  const lines = programs.map((program) => createInterface(program.stdout!));
  /** All get something done that they begin now: what is told first may have been done before. */
  const allWork = (of = lines): Promise<unknown> =>
    Promise.all(
      of.map(
        (told) =>
          new Promise<void>((resolve) => {
            let left = 3;
            const hear = (line: string): void => {
              if (line !== 'worked' || --left > 0) return;
              told.off('line', hear);
              resolve();
            };
            told.on('line', hear);
          }),
      ),
    );
  for (const id of ids) {
    await allWork();
    await nodes.kill(id);
    await allWork();
    await nodes.start(id);
  }
  for (const id of ids) {
    nodes.signal(id, 'SIGSTOP');
    await allWork(lines.slice(0, 2));
    nodes.signal(id, 'SIGCONT');
    await allWork(lines.slice(0, 2));
  }
}, 600_000);
