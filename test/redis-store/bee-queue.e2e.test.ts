import { execFile, spawn } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { type Door, Nodes } from '../../examples/job-queue/src/nodes.js';
import { freePlaces } from '../../examples/processes/src/free-places.js';

const JOBS = 200;

test('bee-queue does each job that was acknowledged, though all nodes of the store are killed in turn', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-bee-queue-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(fileURLToPath(new URL('client-libraries/bee-queue.mjs', import.meta.url)), join(directory, 'bee-queue.mjs'));
  const run = promisify(execFile);
  await run('npm', ['init', '--yes'], { cwd: directory });
  await run('npm', ['install', '--no-audit', '--no-fund', 'bee-queue@2'], { cwd: directory });

  const ids = ['a', 'b', 'c'];
  const { peers, doors: places } = await freePlaces(ids);
  const doorOf = (id: string): Door => ({ host: '127.0.0.1', port: Number(places[id]!.split(':').at(-1)) });
  const nodes = new Nodes(directory, Object.fromEntries(ids.map((id) => [id, doorOf(id)])), peers);
  onTestFinished(() => nodes.kill(...ids));
  await nodes.start(...ids);
  const { host, port } = doorOf('a');
  const program = spawn(process.execPath, ['bee-queue.mjs', `redis://${host}:${port}`, `${JOBS}`, '20'], { cwd: directory });
  onTestFinished(() => void program.kill('SIGKILL'));
  const errors = text(program.stderr);

  const killInTurn = async (id: string): Promise<void> => {
    await nodes.kill(id);
    await nodes.start(id);
  };
  const kills = new Map([
    ['added 30', 'b'],
    ['added 80', 'a'],
    ['added 130', 'c'],
  ]);
  let killing = Promise.resolve();
  let last = '';
  for await (const line of createInterface(program.stdout)) {
    const id = kills.get(line);
    if (id !== undefined) killing = killing.then(() => killInTurn(id));
    last = line;
  }
  await killing;
  expect(last, await errors).toBe(`${JOBS}`);
}, 600_000);
