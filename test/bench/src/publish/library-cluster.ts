import { join } from 'node:path';
import { NatsServer } from '../../../../packages/redis-store/dist/cluster/nats-server.js';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { WorkerProcess } from '../worker-process.js';
import type { LibraryNodeOptions } from './library-node.js';

export type Deployment = Pick<LibraryNodeOptions, 'application' | 'transport' | 'isBare' | 'usesRunNode'> & {
  /** The NATS server of each node, in the order of their IDs. Default: all nodes share one new server. */
  readonly natsUrls?: readonly string[];
  /** The number of nodes, up to nine. Default: 3. */
  readonly size?: number;
};
type Setting = Deployment & Pick<LibraryNodeOptions, 'directory' | 'bytes'>;

/** Library nodes, each in its own process. */
export class LibraryCluster {
  readonly #nodes = new Map<string, WorkerProcess>();

  private constructor(private readonly options: Setting & Pick<LibraryNodeOptions, 'peers'>) {}

  /** Starts a cluster, passes it to `measure` once it serves, and stops it. */
  static async use<T>(setting: Setting, measure: (cluster: LibraryCluster) => Promise<T>): Promise<T> {
    const ids = [...'abcdefghi'.slice(0, setting.size ?? 3)];
    const ports = await freePorts(ids.length);
    const peers = Object.fromEntries(ids.map((id, i) => [id, `tcp://127.0.0.1:${ports[i]}`]));
    const nats = setting.transport === 'nats' && setting.natsUrls === undefined ? await NatsServer.start() : undefined;
    const cluster = new LibraryCluster({ ...setting, peers, ...(nats && { natsUrls: ids.map(() => nats.url) }) });
    try {
      await Promise.all(ids.map((id) => cluster.start(id)));
      await cluster.awaitService();
      return await measure(cluster);
    } finally {
      await Promise.all([...cluster.#nodes.values()].map((node) => node.stop()));
      await nats?.stop();
    }
  }

  /** Starts a node. Over NATS, it connects to the server of the node `beside`. */
  async start(self: string, beside = self): Promise<void> {
    const natsUrl = this.options.natsUrls?.[this.ids.indexOf(beside)];
    const options = { ...this.options, self, directory: join(this.options.directory, self), ...(natsUrl && { natsUrl }) };
    this.#nodes.set(self, await WorkerProcess.start({ role: 'library node', options }, options.usesRunNode ? [] : undefined));
  }

  /** Resolves once a write has succeeded at every node. */
  async awaitService(): Promise<void> {
    for (const node of this.#nodes.values()) await node.run({ clients: 1, commands: 1, seconds: 60, bytes: this.options.bytes, reads: 0 });
  }

  get ids(): readonly string[] {
    return Object.keys(this.peers);
  }

  get peers(): LibraryNodeOptions['peers'] {
    return this.options.peers;
  }

  node(id: string): WorkerProcess {
    return this.#nodes.get(id)!;
  }

  /** Returns the ids of the leader and of a follower. Without a leader, they are the first node and the last. */
  async roles(): Promise<{ readonly leader: string; readonly follower: string }> {
    const leads = await Promise.all(this.ids.map((id) => this.node(id).isLeader()));
    const leader = this.ids[Math.max(0, leads.indexOf(true))]!;
    return { leader, follower: this.ids.findLast((id) => id !== leader)! };
  }

  async setDelay(delayMs: number): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.setDelay(delayMs)));
  }
}
