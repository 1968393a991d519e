import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** The address of a node for Redis clients. */
export interface Door {
  readonly host: string;
  readonly port: number;
}

/** The program of the store's nodes: `redis-store node` runs it, too. */
const PROGRAM = join(dirname(createRequire(import.meta.url).resolve('synod/redis-store')), 'main.js');

/** Three nodes of the store on this machine, each in its own process. They exit with this process. */
export class Nodes {
  readonly #file: string;
  readonly #running = new Map<string, ChildProcess>();
  readonly doors: Readonly<Record<string, Door>>;

  /** `peers`: the peer address of each node. */
  constructor(directory: string, doors: Readonly<Record<string, Door>>, peers: Readonly<Record<string, string>>) {
    this.doors = doors;
    this.#file = join(directory, 'store.json');
    const nodes = Object.entries(doors).map(([id, { host, port }]) => ({ id, address: peers[id], redis: `${host}:${port}` }));
    writeFileSync(this.#file, JSON.stringify({ cluster: 'jobs', storage: 'file', data: 'data', nodes }));
  }

  /** Resolves once the nodes serve clients. */
  async start(...ids: readonly string[]): Promise<void> {
    const started = ids.map((id) =>
      fork(PROGRAM, ['--node', id, '--config', this.#file], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'], execArgv: [] }),
    );
    for (const [i, child] of started.entries()) this.#running.set(ids[i] as string, child);
    await Promise.all(
      started.map(
        (child) =>
          new Promise<void>((resolve, reject) => {
            child.on('message', (message) => message === 'listening' && resolve());
            child.once('exit', () => reject(new Error('a node exited before it was ready')));
          }),
      ),
    );
  }

  signal(id: string, signal: NodeJS.Signals): void {
    this.#running.get(id)?.kill(signal);
  }

  async kill(...ids: readonly string[]): Promise<void> {
    await Promise.all(
      ids.map(async (id) => {
        const child = this.#running.get(id);
        // False if the process has already exited.
        if (child?.kill('SIGKILL')) await once(child, 'exit');
      }),
    );
  }
}
