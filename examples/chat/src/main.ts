import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeAddresses } from './free-addresses.ts';

const NODES = ['a', 'b', 'c'];
const RESTART_DELAY_MS = 10_000;

const peers = await freeAddresses(NODES);
const urls = Object.fromEntries(Object.entries(await freeAddresses(NODES)).map(([id, address]) => [id, `http://${address}`]));

const shutdown = new AbortController();
const { signal } = shutdown;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => shutdown.abort());
process.stdout.on('error', () => shutdown.abort());
const directory = await mkdtemp(join(tmpdir(), 'synod-example-'));

const variablesOf = (self: string) => ({
  SYNOD_NODE: self,
  SYNOD_PEERS: NODES.map((id) => `${id}=${peers[id]}`).join(),
  SYNOD_DATA: directory,
  SYNOD_OPERATOR: '127.0.0.1:0',
  PORT: new URL(urls[self] as string).port,
  CHAT_URLS: Object.values(urls).join(),
});

/** Runs a node until its process exits or the example shuts down. Rejects if the node cannot start. */
const runProcess = async (self: string): Promise<void> => {
  const env = { ...process.env, ...variablesOf(self) };
  // The data directory is new, and temporary.
  const child = fork(new URL('node.ts', import.meta.url), ['--init'], { env, stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const stop = (): void => void child.kill('SIGTERM');
  signal.addEventListener('abort', stop);
  const exited = once(child, 'exit');
  const hasStarted = await Promise.race([once(child, 'message').then(() => true), exited.then(() => false)]);
  if (!hasStarted) throw new Error(`node ${self} has exited`);
  console.log(`node ${self}  ${urls[self]}  PID ${child.pid}`);
  await exited;
  signal.removeEventListener('abort', stop);
};

const supervise = async (self: string): Promise<void> => {
  try {
    while (!signal.aborted) {
      await runProcess(self);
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
