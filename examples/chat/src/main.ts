import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child, freePlaces, type NodeWords } from '@synod/example-processes';
import type { Report, Settings } from './node.js';

const NODES = ['a', 'b', 'c'];
const RESTART_DELAY_MS = 10_000;

const places = await freePlaces(NODES);
const withScheme = (endpoints: Readonly<Record<string, string>>, scheme: string): Record<string, string> =>
  Object.fromEntries(Object.entries(endpoints).map(([id, endpoint]) => [id, endpoint.replace('tcp://', scheme)]));
const [peers, urls] = [withScheme(places.peers, ''), withScheme(places.doors, 'http://')];

const shutdown = new AbortController();
const { signal } = shutdown;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => shutdown.abort());
process.stdout.on('error', () => shutdown.abort());
const directory = await mkdtemp(join(tmpdir(), 'synod-example-'));

/** Runs a node until its process exits or the example shuts down. Rejects if the node cannot start. */
const runNode = async (self: string): Promise<void> => {
  const settings: Settings = { self, peers, urls, directory: join(directory, self) };
  const child = new Child<NodeWords | Report>(self, new URL('node.js', import.meta.url), settings);
  const stop = (): void => void child.stop();
  signal.addEventListener('abort', stop);
  const [{ pid }] = await Promise.all([child.hears('listening'), child.hears('running')]);
  console.log(`node ${self}  ${urls[self]}  PID ${pid}`);
  await child.ended;
  signal.removeEventListener('abort', stop);
};

const supervise = async (self: string): Promise<void> => {
  try {
    while (!signal.aborted) {
      await runNode(self);
      if (!signal.aborted) console.log(`node ${self} has exited, and restarts in ${RESTART_DELAY_MS / 1000} s`);
      await sleep(RESTART_DELAY_MS, undefined, { signal });
    }
  } catch (error) {
    if (signal.aborted) return;
    console.error(`A node failed to start: ${(error as Error).message}`);
    process.exitCode = 1;
    shutdown.abort();
  }
};

console.log('Open two of these URLs, ask a question, and run `kill -9 PID` during the answer. Ctrl-C stops all nodes.');
await Promise.all(NODES.map(supervise));
await rm(directory, { recursive: true, force: true });
