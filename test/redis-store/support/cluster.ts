import { MemoryNetwork, memoryStorage, memoryTransport } from '@synod/core';
import { Redis } from 'ioredis';
import { onTestFinished, vi } from 'vitest';
import { RedisServer } from '../../../packages/redis-store/src/server/redis-server.js';
import { DEFAULT_SETTINGS, type ServerSettings } from '../../../packages/redis-store/src/server/settings.js';
import { type StoreNode, startStoreOn } from '../../../packages/redis-store/src/start-store-node.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';

export const EVENTUALLY = { timeout: 60_000, interval: 20 } as const;

type SettingsOf = (id: string) => Partial<ServerSettings>;
type Protocol = 'multi-paxos' | 'fast-paxos';

export interface ClusterNode {
  readonly backend: StoreNode;
  readonly server: RedisServer;
  readonly port: number;
}

/** Three `RealTimeNodes` of the store, each with a Redis port on loopback. */
export class Cluster {
  readonly ids = ['a', 'b', 'c'];
  /** Nodes that exchange no frames with the others. */
  readonly isolated = new Set<string>();
  readonly #nodes: RealTimeNodes;
  readonly #stores = new Map<string, ClusterNode>();

  private constructor(settingsOf: SettingsOf, protocol: Protocol) {
    this.#nodes = new RealTimeNodes({
      ids: this.ids,
      parts: (self, network) => [memoryTransport(this.#reachableFrom(self, network)), memoryStorage()],
      startNode: async (options, ...parts) => {
        const backend = await startStoreOn({ protocol }, options, ...parts);
        const server = new RedisServer(backend, { ...DEFAULT_SETTINGS, ...settingsOf(options.self) });
        this.#stores.set(options.self, { backend, server, port: await server.listen({ host: '127.0.0.1', port: 0 }) });
        return backend.node;
      },
    });
    // A test's cleanup runs in reverse order, so the servers close before their nodes stop.
    onTestFinished(async () => void (await Promise.all([...this.#stores.values()].map(({ server }) => server.close()))));
  }

  static async start(settingsOf: SettingsOf = () => ({}), protocol: Protocol = 'multi-paxos'): Promise<Cluster> {
    const cluster = new Cluster(settingsOf, protocol);
    await cluster.#nodes.startAll();
    for (const { backend, server } of cluster.#stores.values()) {
      await vi.waitUntil(() => backend.status().groups.kv?.leader !== undefined, EVENTUALLY);
      await vi.waitUntil(() => server.whyNotReady === undefined, EVENTUALLY);
    }
    return cluster;
  }

  node(id: string): ClusterNode {
    return this.#stores.get(id)!;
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
  async join(id: string): Promise<void> {
    await this.#nodes.start({ self: id, join: this.ids });
  }

  #reachableFrom(self: string, network: MemoryNetwork): MemoryNetwork {
    return Object.assign(new MemoryNetwork(), {
      join: network.join.bind(network),
      leave: network.leave.bind(network),
      find: (at: string) => (this.isolated.has(self) || this.isolated.has(at) ? undefined : network.find(at)),
    });
  }
}
