import { logger, silentLogger } from '@synod/core';
import { oneShotClient } from '../../../../packages/redis-store/dist/cluster/redis-info-client.js';
import { parseBallotText } from '../../../../packages/redis-store/dist/operator/parse-ballot.js';
import { connect } from '../../../../packages/run/dist/index.js';
import { Connection } from '../connections/connection.js';
import { DEFAULT_ELECTION_TIMEOUT_MS, raftTermAt, startEtcd } from '../connections/etcd.js';
import { EtcdConnection } from '../connections/etcd-connection.js';
import type { OpenConnection } from '../connections/open-connection.js';
import type { Served } from '../connections/server.js';
import { startStore, THREE_NODES } from '../connections/store.js';
import { fill } from '../filling.js';
import { LibraryCluster } from '../publish/library-cluster.js';
import { clusterVariablesOf } from '../publish/library-node.js';
import { customers } from './customers.js';
import { keyOf, pooled, type Write } from './open-loop.js';

export interface Setting {
  readonly directory: string;
  readonly entries: number;
  /** The number of entries for which the store's memory budget is sized, so that the small and the large state have the same one. */
  readonly maxEntries: number;
  readonly bytes: number;
}

/** Counters of a cluster, which only grow. */
export interface Counts {
  /** The round of the highest ballot, or Raft's term. Each election raises it, even one that no node wins. */
  readonly round: number;
  readonly forcedCollections?: number;
}

export type Measure = (write: Write, counts: () => Promise<Counts>) => Promise<void>;

/** Starts three nodes, fills them, calls `measure`, and stops them. */
export type Subject = (setting: Setting, measure: Measure) => Promise<void>;

const MIB = 1024 * 1024;
const CONNECTIONS = 64;
const LONG_DEADLINE = { deadline: 60_000 };
/** The length of a key, and the manual's allowance for a small object. */
const BYTES = { key: 10, object: 300 };
const FILL_BATCH = { customers: 1000, etcd: 128 };

/** Returns the budget that `docs/performance.md` advises. */
const budgetFor = (dataBytes: number, objects: number): number =>
  Math.max(64 * MIB, Math.ceil(1.5 * dataBytes + objects * BYTES.object + 50 * MIB));

const roundOf = (ballot: string | undefined): number => parseBallotText(ballot ?? '')?.round ?? 0;

export const replicatedValue: Subject = ({ directory, entries, bytes }, measure) => {
  const setting = { application: 'customers', transport: 'tcp', directory, bytes, usesRunNode: true } as const;
  return LibraryCluster.use(setting, async (cluster) => {
    const { ids, peers } = cluster;
    const node = await connect([customers, logger(silentLogger)], { env: clusterVariablesOf(peers) });
    try {
      const client = node.of(customers);
      for (let from = 0; from < entries; from += FILL_BATCH.customers)
        await client.fill([from, Math.min(entries, from + FILL_BATCH.customers)], LONG_DEADLINE);
      // A follower may still be executing these commands.
      await cluster.awaitService();
      await measure(
        (key) => client.visit(key, LONG_DEADLINE),
        async () => {
          const nodes = await Promise.all(ids.map((id) => cluster.node(id).pauseCauses()));
          return {
            round: Math.max(...nodes.map(({ ballot }) => roundOf(ballot))),
            forcedCollections: nodes.reduce((sum, { forcedCollections }) => sum + forcedCollections, 0),
          };
        },
      );
    } finally {
      await node.stop();
    }
  });
};

/** Opens the connections for `use`, and afterwards closes them and stops the servers. */
const withConnections = async <C extends OpenConnection>(
  { servers }: Served,
  open: () => Promise<C>,
  use: (connections: readonly C[]) => Promise<void>,
): Promise<void> => {
  const connections: C[] = [];
  try {
    while (connections.length < CONNECTIONS) connections.push(await open());
    await use(connections);
  } finally {
    for (const connection of connections) connection.close();
    await Promise.all(servers.map((server) => server.stop()));
  }
};

const storeRoundAt = async (port: number): Promise<number> => {
  const redis = oneShotClient({ host: '127.0.0.1', port });
  const info = await redis.info().finally(() => redis.disconnect());
  return roundOf(/^synod_ballot:(\S+)/m.exec(info)?.[1]);
};

export const store: Subject = async ({ directory, entries, maxEntries, bytes }, measure) => {
  const parts = { protocol: 'multi-paxos', transport: 'tcp', storage: 'file' } as const;
  const served = await startStore(parts, directory, THREE_NODES, { maxmemory: budgetFor(maxEntries * (BYTES.key + bytes), maxEntries) });
  await withConnections(
    served,
    () => Connection.to(served.port, 'x'.repeat(bytes)),
    async (connections) => {
      await fill(served.port, entries, bytes);
      await measure(pooled(connections), async () => ({
        round: Math.max(...(await Promise.all(served.nodes.map(({ port }) => storeRoundAt(port))))),
      }));
    },
  );
};

export const etcd: Subject = async ({ directory, entries, bytes }, measure) => {
  const served = await startEtcd(directory, DEFAULT_ELECTION_TIMEOUT_MS);
  await withConnections(
    served,
    () => EtcdConnection.to(served.port, 'x'.repeat(bytes)),
    async (connections) => {
      let next = 0;
      const fillThrough = async (connection: EtcdConnection): Promise<void> => {
        while (next < entries)
          await connection.putAll(Array.from({ length: Math.min(FILL_BATCH.etcd, entries - next) }, () => keyOf(next++)));
      };
      await Promise.all(connections.slice(0, 8).map(fillThrough));
      await measure(pooled(connections), async () => ({ round: await raftTermAt(served.port) }));
    },
  );
};
