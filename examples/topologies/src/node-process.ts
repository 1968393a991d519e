import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunningNode } from 'synod';

const processes: NodeProcess<unknown>[] = [];

/** A node in a child process, whose program calls `serveParent`. */
export class NodeProcess<Reply> {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;

  private constructor(program: URL, settings: object) {
    this.#child = fork(program, [JSON.stringify(settings)]);
    this.#exited = once(this.#child, 'exit');
    processes.push(this);
  }

  /** Passes `settings` as JSON in the program's first argument, and resolves once the node has started. */
  static async start<Reply>(program: URL, settings: object): Promise<NodeProcess<Reply>> {
    const node = new NodeProcess<Reply>(program, settings);
    await node.#nextMessage();
    return node;
  }

  /** Only one request may be pending at a time. */
  request(message: object = {}): Promise<Reply> {
    // If the process has exited, `#nextMessage` reports it.
    this.#child.send(message, () => {});
    return this.#nextMessage();
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }

  async #nextMessage(): Promise<Reply> {
    const failed = this.#exited.then(() => Promise.reject(new Error(`The node with PID ${this.#child.pid} has exited.`)));
    const [message] = await Promise.race([once(this.#child, 'message'), failed]);
    return message;
  }
}

/** In the child process: answers the parent's requests, and exits with the parent. */
export const serveParent = <Request>(node: RunningNode, answer: (request: Request) => object | Promise<object>): void => {
  node.failure$.subscribe((error) => {
    console.error(error);
    process.exit(1);
  });
  if (!process.connected) process.exit();
  process.once('disconnect', () => process.exit());
  process.on('message', async (request) => process.send?.(await answer(request as Request)));
  process.send?.('started');
};

/** Runs `main` with a temporary directory. When it ends or is interrupted, kills all nodes, deletes the directory, and exits. */
export const runAndExit = async (main: (directory: string) => Promise<void>): Promise<never> => {
  const directory = await mkdtemp(join(tmpdir(), 'synod-example-'));
  const interrupted = new Promise((resolve, reject) => {
    // stdout was closed, for example by `| head`.
    process.stdout.on('error', resolve);
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => reject(new Error('interrupted')));
  });
  await Promise.race([main(directory), interrupted]).catch((error: Error) => {
    console.error(error.message);
    process.exitCode = 1;
  });
  await Promise.all(processes.map((node) => node.kill()));
  await rm(directory, { recursive: true, force: true });
  process.exit();
};
