import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { WorkerProcess } from '../worker-process.js';

export const NODES = ['a', 'b', 'c'] as const;
export type NodeName = (typeof NODES)[number];

/** Three processes on this machine, each with the database on its disk. */
export class SqliteNodes {
  readonly #running = new Map<NodeName, WorkerProcess>();

  private constructor(
    readonly directory: string,
    private readonly peers: Readonly<Record<string, string>>,
    private readonly bytes: number,
  ) {}

  static async start(place: string, bytes: number): Promise<SqliteNodes> {
    mkdirSync(resolve(place), { recursive: true });
    const ports = await freePorts(NODES.length);
    const peers = Object.fromEntries(NODES.map((node, i) => [node, `127.0.0.1:${ports[i]}`]));
    const nodes = new SqliteNodes(mkdtempSync(join(resolve(place), 'bench-')), peers, bytes);
    await Promise.all(NODES.map((node) => nodes.begin(node)));
    return nodes;
  }

  /** Resolves once a node leads. */
  async leader(): Promise<NodeName> {
    for (;;) {
      for (const [name, process] of this.#running) if ((await process.do({ task: 'leads' })) === 1) return name;
      await sleep(20);
    }
  }

  /** Returns the CPU time that all nodes have used. */
  async cpuMicroseconds(): Promise<number> {
    const usages = await Promise.all([...this.#running.values()].map((process) => process.usage()));
    return usages.reduce((sum, { cpuMicroseconds }) => sum + cpuMicroseconds, 0);
  }

  of(node: NodeName): WorkerProcess {
    return this.#running.get(node)!;
  }

  /** Resolves once the node is running. */
  async begin(self: NodeName): Promise<WorkerProcess> {
    const options = { self, peers: this.peers, directory: join(this.directory, self), bytes: this.bytes };
    const process = await WorkerProcess.start({ role: 'sqlite node', options });
    this.#running.set(self, process);
    return process;
  }

  async kill(node: NodeName): Promise<void> {
    await this.of(node).stop();
  }

  /** Also deletes the data of the node. */
  async lose(node: NodeName): Promise<void> {
    await this.kill(node);
    rmSync(join(this.directory, node), { recursive: true });
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#running.values()].map((process) => process.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}
