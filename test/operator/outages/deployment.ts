import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TestContext } from 'vitest';
import { freePorts } from '../../../packages/redis-store/src/cluster/reserve-ports.js';
import { buildOnce } from '../../support/build-once.js';
import { bundlePrograms } from '../../support/bundle.js';
import { ProcessCluster } from '../../support/process-cluster.js';

const PROGRAM = fileURLToPath(new URL('node.mjs', import.meta.url));

let bundled: Promise<string> | undefined;

/** A bundle starts in less than half the time. Worker threads cannot be bundled, since they import the program's modules by path. */
const entryOf = async (program: Layout['program']): Promise<string> => {
  if (program === 'threads') return PROGRAM;
  bundled ??= buildOnce('outage-node', (directory) => bundlePrograms({ node: PROGRAM }, directory));
  return join(await bundled, 'node.js');
};

/** The program that the nodes run. `node.mjs` defines the programs. */
export interface Layout {
  /** The roles of each node. Default: a, b and c with all roles. */
  readonly roles?: Readonly<Record<string, readonly string[]>>;
  readonly program?: 'log' | 'short log' | 'on disk' | 'threads' | 'epaxos' | 'register';
}

/** A reused connection may be closed by the server just as the next request is sent. */
const ONE_REQUEST = { connection: 'close' };

export type Fault =
  | ('hung disk' | 'hung snapshot' | 'full disk' | 'full memory' | 'small stack')
  | ('lost frames' | 'lost snapshots' | 'isolated replica')
  | ('busy state' | 'full state disk' | 'broken state');
type Action = ['write' | 'read', deadlineMs: number] | ['fill' | 'crash'] | ['block', file: string] | ['faults', readonly Fault[]];

/** Processes that run one group, `counter`, over TCP and files, each with an operator port. */
export class Deployment {
  /** The nodes that a test has suspended with SIGSTOP. */
  readonly #suspended = new Set<string>();
  readonly #started = new Set<string>();
  /** True if nodes are expected to crash, so that `supervise` restarts them. */
  mayCrash = false;

  private constructor(
    readonly cluster: ProcessCluster,
    private readonly controlPorts: ReadonlyMap<string, number>,
  ) {}

  static async open({ roles = { a: ['*'], b: ['*'], c: ['*'] }, program = 'log' }: Layout, context: TestContext): Promise<Deployment> {
    const ids = Object.keys(roles);
    const entry = await entryOf(program);
    const controlPorts = new Map((await freePorts(ids.length)).map((port, i) => [ids[i]!, port]));
    const byNode = (value: (id: string) => string) => Object.fromEntries(ids.map((id) => [id, value(id)]));
    const cluster = await ProcessCluster.open({
      ids,
      context,
      launch: (self, own, faults) => {
        const addresses = { peers: byNode((id) => own.peerUrl(id)), operators: byNode((id) => `127.0.0.1:${own.clientPort(id)}`) };
        const setup = { self, roles, program, faults, ...addresses, controlPort: controlPorts.get(self), directory: own.dataOf(self) };
        return { command: [process.execPath, entry, JSON.stringify(setup)], ready: /^started$/m };
      },
    });
    return new Deployment(cluster, controlPorts);
  }

  get ids(): readonly string[] {
    return this.cluster.ids;
  }

  /** The nodes whose processes are running, and are not suspended. */
  get responding(): readonly string[] {
    return [...this.#started].filter((id) => this.cluster.node(id).isRunning && !this.#suspended.has(id)).sort();
  }

  /** The operator ports of all nodes, for `--at`. */
  get at(): string {
    return this.ids.map((id) => this.operatorOf(id)).join();
  }

  operatorOf(id: string): string {
    return `127.0.0.1:${this.cluster.clientPort(id)}`;
  }

  async start(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.startWith(id)));
  }

  async startWith(id: string, ...faults: readonly Fault[]): Promise<void> {
    const starting = this.cluster.start(id, ...faults);
    this.#started.add(id);
    await starting;
  }

  /** Restarts the nodes that have crashed, as a supervisor does. They may crash again at once. */
  async supervise(): Promise<void> {
    if (this.mayCrash) await Promise.allSettled(this.ids.filter((id) => !this.cluster.node(id).isRunning).map((id) => this.start(id)));
  }

  async kill(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => this.cluster.kill(id)));
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT', ...ids: readonly string[]): void {
    for (const id of ids) {
      this.cluster.node(id).child.kill(signal);
      if (signal === 'SIGSTOP') this.#suspended.add(id);
      else this.#suspended.delete(id);
    }
  }

  /** Makes a node perform an action. Resolves with `ok`, or with `refused: CODE`. */
  async perform(id: string, ...action: Action): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.controlPorts.get(id)}`, {
      method: 'POST',
      headers: ONE_REQUEST,
      body: JSON.stringify(action),
    });
    return response.text();
  }

  /** Sets the faults of every responding node. */
  async inject(...faults: readonly Fault[]): Promise<void> {
    await Promise.all(this.responding.map((id) => this.perform(id, 'faults', faults)));
  }

  get(id: string, path: string): Promise<Response> {
    return fetch(`http://${this.operatorOf(id)}${path}`, { headers: ONE_REQUEST });
  }
}
