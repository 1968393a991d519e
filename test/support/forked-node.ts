import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

/** A program that answers each message `{ id, name, args }` with `{ id, result }`, after it has sent the id 0. Other messages are events. */
export class ForkedNode {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (result: unknown) => void>();
  readonly #started = new Promise((resolve) => this.#waiting.set(0, resolve));
  readonly #failure: Promise<never>;
  #requests = 0;

  constructor(program: URL, settings: object, onEvent?: (event: Readonly<Record<string, unknown>>) => void) {
    this.#child = fork(program, [JSON.stringify(settings)]);
    this.#child.on('message', (message: { id?: number; result?: unknown }) =>
      message.id === undefined ? onEvent?.(message) : this.#waiting.get(message.id)?.(message.result),
    );
    this.#failure = once(this.#child, 'exit').then(([code]) => Promise.reject(new Error(`the node exited with ${code}`)));
    this.#failure.catch(() => {});
    onTestFinished(() => void this.#child.kill('SIGKILL'));
  }

  async ask<Result>(name: string, ...args: unknown[]): Promise<Result> {
    await Promise.race([this.#started, this.#failure]);
    const id = ++this.#requests;
    this.#child.send({ id, name, args });
    return Promise.race([new Promise((resolve) => this.#waiting.set(id, resolve)), this.#failure]) as Promise<Result>;
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#failure.catch(() => {});
  }

  async stop(): Promise<void> {
    await this.ask('stop');
    this.#child.disconnect();
    await this.#failure.catch(() => {});
  }
}
