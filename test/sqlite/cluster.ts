import { join } from 'node:path';
import { colocated, MemoryStorage, memoryTransport, type Node, type Part, type RunningNode } from '@synod/core';
import type { SqlClient, SqliteDatabase } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { onTestFinished } from 'vitest';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

type Three<T> = readonly [T, T, T];

/** Options of a transaction in real time. Its lease lasts as long as its timeout, so a stalled machine does not abort it. */
export const LONG_TRANSACTION = { ...LONG_DEADLINE, timeout: LONG_DEADLINE.deadline };

const idsOf = (programs: readonly Part[]): string[] => [...'abcde'.slice(0, programs.length)];

/**
 * Starts nodes a, b and so on, one for each program, in virtual time that advances whenever the test awaits. The log is in memory. With
 * `onDisk`, the databases are files, and the test must not await a sync, a repair or a read-only transaction, which take real time.
 */
export const startVirtual = async (programs: readonly Part[], { onDisk = false, mayFail = false } = {}): Promise<VirtualCluster> => {
  const ids = idsOf(programs);
  const cluster = new VirtualCluster({ topology: colocated(ids), parts: (id) => [programs[ids.indexOf(id)] as Part], mayFail });
  if (onDisk) for (const id of ids) cluster.storages.set(id, Object.assign(new MemoryStorage(), { stateDirectory: await directory() }));
  onTestFinished(
    async () => void (await Promise.all(ids.map((id) => lastValueFrom(cluster.node(id).stop$(), { defaultValue: undefined })))),
  );
  return cluster.startAll().autoAdvance();
};

/** Starts three nodes with this database in virtual time, and returns their clients too. */
export const virtualClients = async (database: SqliteDatabase, options?: Parameters<typeof startVirtual>[1]) => {
  const cluster = await startVirtual([database, database, database], options);
  return { cluster, clients: clientsOf(database, [cluster.node('a'), cluster.node('b'), cluster.node('c')]) };
};

/** Starts three nodes with file storage in real time, for tests that await the disk, a worker thread or a third-party library. */
export const startOnDisk = async (database: Part): Promise<Three<RunningNode>> => {
  const folder = await directory();
  const nodes = new RealTimeNodes({
    parts: (self, network) => [memoryTransport(network), fileStorage({ directory: join(folder, self) }), database],
  });
  await nodes.startAll();
  return [nodes.node('a'), nodes.node('b'), nodes.node('c')];
};

export const clientsOf = (database: SqliteDatabase, [a, b, c]: Three<Node>): Three<SqlClient> => [
  a.of(database),
  b.of(database),
  c.of(database),
];

/** Advances time until replicas have completed `count` repairs in total. */
export const runUntilRepaired = (cluster: VirtualCluster, count = 1): void =>
  void cluster.runUntil(() => cluster.log.filter((line) => line.includes('serves again')).length === count, 60_000);
