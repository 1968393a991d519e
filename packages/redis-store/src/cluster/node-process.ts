import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { BuiltInEvent, NodeEvent } from '@synod/core';
import type { Environment } from '@synod/run/internal/settings';
import { DEPLOYMENT_VARIABLES } from '../environment-config.js';
import { heapFlags } from '../memory/heap-size.js';
import { gracefulStopper } from './graceful-stopper.js';
import { NODE_FLAGS } from './node-flags.js';

const MAIN = fileURLToPath(new URL('../main.js', import.meta.url));

/** An IPC message from a node process to its parent: that it is serving, a node event, or the code of the error that ends its start. */
export type NodeMessage = 'listening' | NodeEvent | { readonly event?: undefined; readonly errorCode: string };

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface NodeProcessOptions {
  readonly id: string;
  /** The configuration file. Default: the built-in configuration. */
  readonly configFile?: string | undefined;
  readonly onLine: (line: string) => void;
  readonly tells?: (event: BuiltInEvent) => void;
  /** Environment variables to override in the node's process. A value of undefined removes the variable. */
  readonly environment?: Environment;
}

/** A node process ended before it started serving. The message is the process's own error. */
export class NotStartedError extends Error {
  constructor(
    message: string,
    readonly exitCode: number | null,
    /** The code of the `SynodError`, if that was the cause. */
    readonly code?: string,
  ) {
    super(message);
  }
}

/** A node of the store, running as a child process. It ends when this process does. */
export class NodeProcess {
  readonly #child: ChildProcess;
  readonly #requestStop: () => void;
  /** Resolves when the process has exited. */
  readonly ended: Promise<ExitStatus>;
  /** Resolves when the node is listening. Rejects with `NotStartedError` if the process ends first. */
  readonly listening: Promise<void>;
  hasListened = false;
  lastLine = '';
  /** The process's last line on stderr. If the process has ended, this is the reason. */
  lastError = '';

  constructor(readonly options: NodeProcessOptions) {
    const config = options.configFile === undefined ? [] : ['--config', options.configFile];
    this.#child = fork(MAIN, ['--node', options.id, ...config], {
      execArgv: [...process.execArgv, ...NODE_FLAGS, ...heapFlags(options.configFile, { ...process.env, ...options.environment })],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      // Do not let the node inherit configuration variables such as SYNOD_PEERS from this process, because they describe another
      // deployment.
      env: { ...process.env, ...Object.fromEntries(DEPLOYMENT_VARIABLES.map((name) => [name, undefined])), ...options.environment },
    });
    this.#requestStop = gracefulStopper(this.#child);
    // Node.js emits no `close` for a child that its parent has disconnected.
    const outputEnded = [this.#child.stdout!, this.#child.stderr!].map((stream) => once(stream, 'close'));
    const ends = Promise.all([once(this.#child, 'exit'), once(this.#child, 'disconnect'), ...outputEnded]);
    this.ended = ends.then(([[code, signal]]) => ({ code, signal }));
    this.listening = new Promise((resolve, reject) => {
      let errorCode: string | undefined;
      this.#child.on('message', (message: NodeMessage) => {
        if (message === 'listening') {
          this.hasListened = true;
          resolve();
        } else if (message.event !== undefined) options.tells?.(message as BuiltInEvent);
        // Under `node --watch`, the process also reports its imports, in messages that have neither field.
        else errorCode ??= message.errorCode;
      });
      void this.ended.then(({ code }) =>
        reject(new NotStartedError(this.lastError || `node ${options.id} ended before it listened`, code, errorCode)),
      );
    });
    this.listening.catch(() => {});
    for (const stream of [this.#child.stdout!, this.#child.stderr!])
      createInterface(stream).on('line', (line) => {
        this.lastLine = line;
        if (stream === this.#child.stderr) this.lastError = line;
        options.onLine(line);
      });
  }

  get id(): string {
    return this.options.id;
  }

  get pid(): number {
    return this.#child.pid!;
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  kill(signal: NodeJS.Signals): Promise<ExitStatus> {
    this.#child.kill(signal);
    return this.ended;
  }

  /** Stops the node gracefully, or kills it if it prints nothing for `timeoutMs` ms. It reports progress while it writes its final snapshot. */
  async stop(timeoutMs = 15_000): Promise<void> {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), timeoutMs);
    this.#child.stdout!.on('data', () => timer.refresh());
    this.#requestStop();
    await this.ended;
    clearTimeout(timer);
  }
}
