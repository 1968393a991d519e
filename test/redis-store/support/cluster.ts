import { colocated, MemoryNetwork, memoryStorage, memoryTransport } from '@synod/core';
import { Redis } from 'ioredis';
import { onTestFinished, vi } from 'vitest';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { DEFAULT_SETTINGS, type ServerSettings } from '../../../packages/redis-store/src/server/settings.js';
import { type StoreNode, startStoreOn } from '../../../packages/redis-store/src/start-store-node.js';
import { TYPES_FORMAT } from '../../../packages/redis-store/src/store/log-format-versions.js';

export const EVENTUALLY = { timeout: 60_000, interval: 20 } as const;

export interface ClusterNode {
  readonly backend: StoreNode;
  readonly server: RedisServer;
  readonly port: number;
}

/** Three nodes of the store in this process, each with a Redis port on loopback, so they run in real time. They stop when the test ends. */
export class Cluster {
  readonly ids = ['a', 'b', 'c'];
  /** Nodes that exchange no frames with the others. */
  readonly isolated = new Set<string>();
  readonly #network = new MemoryNetwork();
  readonly #nodes = new Map<string, ClusterNode>();

  private constructor(private readonly settingsOf: (id: string) => Partial<ServerSettings>) {}

  static async start(
    settingsOf: (id: string) => Partial<ServerSettings> = () => ({}),
    protocol: 'multi-paxos' | 'fast-paxos' = 'multi-paxos',
  ): Promise<Cluster> {
    const cluster = new Cluster(settingsOf);
    onTestFinished(async () => {
      await Promise.all([...cluster.#nodes.values()].map(({ server, backend }) => server.close().then(() => backend.node.stop())));
    });
    await Promise.all(cluster.ids.map((id) => cluster.#start(id, protocol)));
    for (const { backend, server } of cluster.#nodes.values()) {
      await vi.waitUntil(() => Number(backend.status().groups.kv?.format) >= TYPES_FORMAT, EVENTUALLY);
      await vi.waitUntil(() => server.whyNotReady === undefined, EVENTUALLY);
    }
    return cluster;
  }

  node(id: string): ClusterNode {
    return this.#nodes.get(id)!;
  }

  /** The leader, then the followers. */
  get byRole(): readonly [leader: string, follower: string, follower: string] {
    const { leader } = this.node('a').backend.status().groups.kv!;
    return this.ids.toSorted((a, b) => Number(b === leader) - Number(a === leader)) as [string, string, string];
  }

  /** A client that does not reconnect. */
  client(id: string, connectionName = ''): Redis {
    const redis = new Redis({ host: '127.0.0.1', port: this.node(id).port, retryStrategy: null, protocol: 2, connectionName });
    onTestFinished(() => redis.disconnect());
    return redis.on('error', () => {});
  }

  /** Starts another node, which joins without becoming a member. */
  join(id: string): Promise<void> {
    return this.#start(id, 'multi-paxos');
  }

  async #start(self: string, protocol: 'multi-paxos' | 'fast-paxos'): Promise<void> {
    const shared = this.#network;
    const network = Object.assign(new MemoryNetwork(), {
      join: shared.join.bind(shared),
      leave: shared.leave.bind(shared),
      find: (at: string) => (this.isolated.has(self) || this.isolated.has(at) ? undefined : shared.find(at)),
    });
    const options = this.ids.includes(self) ? { self, cluster: colocated(this.ids) } : { self, join: this.ids };
    const backend = await startStoreOn({ protocol }, options, memoryTransport(network), memoryStorage());
    const server = new RedisServer(backend, { ...DEFAULT_SETTINGS, ...this.settingsOf(self) });
    this.#nodes.set(self, { backend, server, port: await server.listen({ host: '127.0.0.1', port: 0 }) });
  }
}
