import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { NODE_FLAGS } from '../../../packages/redis-store/dist/cluster/node-flags.js';
import type { Load, Measured } from './closed-loop.js';
import type { IdleCost } from './idle-node.js';
import type { Assignment, Request, Response, Usage } from './protocol.js';
import type { PauseCauses } from './publish/library-node.js';
import type { SqliteTask } from './sqlite/node.js';

const WORKER = fileURLToPath(new URL('./worker.js', import.meta.url));

/** The main process's handle on a worker process. */
export class WorkerProcess {
  readonly #child: ChildProcess;

  private constructor(
    private readonly role: string,
    flags: readonly string[],
  ) {
    this.#child = fork(WORKER, {
      execArgv: [...process.execArgv, ...flags],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
  }

  /** Resolves when the process is ready for work. `flags` are for Node, and default to the recommended ones. */
  static async start(assignment: Assignment, flags: readonly string[] = NODE_FLAGS): Promise<WorkerProcess> {
    const worker = new WorkerProcess(assignment.role, flags);
    await worker.#ask(assignment);
    return worker;
  }

  async run(load: Load): Promise<Measured> {
    const response = await this.#ask({ run: load });
    if (typeof response === 'object' && 'measured' in response) return response.measured;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a load`);
  }

  async usage(): Promise<Usage> {
    const response = await this.#ask('usage');
    if (typeof response === 'object' && 'usage' in response) return response.usage;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a question`);
  }

  /** Only for an idle node. */
  async heartbeats(): Promise<number> {
    const response = await this.#ask('heartbeats');
    if (typeof response === 'object' && 'heartbeats' in response) return response.heartbeats;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a question`);
  }

  /** Only for an idle node. */
  async idleCost(): Promise<IdleCost> {
    const response = await this.#ask('idle cost');
    if (typeof response === 'object' && 'idleCost' in response) return response.idleCost;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a question`);
  }

  /** Only for a library node. */
  async isLeader(): Promise<boolean> {
    const response = await this.#ask('is leader');
    return typeof response === 'object' && 'isLeader' in response && response.isLeader;
  }

  /** Only for a library node. */
  async pauseCauses(): Promise<PauseCauses> {
    const response = await this.#ask('pause causes');
    if (typeof response === 'object' && 'pauseCauses' in response) return response.pauseCauses;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a question`);
  }

  /** Only for a library node. */
  async setDelay(delayMs: number): Promise<void> {
    await this.#ask({ delayMs });
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Only for a node with SQLite. */
  async do(task: SqliteTask): Promise<number> {
    const response = await this.#ask(task);
    if (typeof response === 'object' && 'done' in response) return response.done;
    throw new Error(`${this.role} answered ${JSON.stringify(response)} to a task`);
  }

  async stop(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    this.#child.kill('SIGKILL');
    await once(this.#child, 'exit');
  }

  async #ask(request: Request): Promise<Response> {
    const waiting = new AbortController();
    const { signal } = waiting;
    this.#child.send(request);
    try {
      const died = once(this.#child, 'exit', { signal }).then(([code]) => {
        throw new Error(`${this.role} ended with code ${code}`);
      });
      died.catch(() => {});
      const [response] = (await Promise.race([once(this.#child, 'message', { signal }), died])) as [Response];
      if (typeof response === 'object' && 'failed' in response) throw new Error(`${this.role}: ${response.failed}`);
      return response;
    } finally {
      waiting.abort();
    }
  }
}
