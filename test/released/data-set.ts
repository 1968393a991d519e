/* Data sets are written by this or by an earlier release, so they import only types of Synod. */
import { rename, rm } from 'node:fs/promises';
import type * as Coordination from '@synod/coordination';
import type * as Core from '@synod/core';
import type * as DurableActors from '@synod/durable-actors';
import type * as Encryption from '@synod/encryption';
import type * as FastPaxos from '@synod/fast-paxos';
import type * as RedisStore from '@synod/redis-store';
import type * as Sqlite from '@synod/sqlite';
import type * as StorageFile from '@synod/storage-file';
import type * as StorageLevel from '@synod/storage-level';
import type { ContainerModule } from 'inversify';
import type * as OneFileDriver from '../../examples/custom-storage/src/one-file-storage.js';
import { copyDirectory } from '../support/copy-directory.js';

/** The exports of one release, by package. */
export interface Packages {
  readonly coordination: typeof Coordination;
  readonly core: typeof Core;
  readonly 'durable-actors': typeof DurableActors;
  readonly encryption: typeof Encryption;
  readonly 'fast-paxos': typeof FastPaxos;
  readonly 'redis-store': typeof RedisStore;
  readonly sqlite: typeof Sqlite;
  /** The example of a storage driver. */
  readonly 'storage-driver': typeof OneFileDriver;
  readonly 'storage-file': typeof StorageFile;
  readonly 'storage-level': typeof StorageLevel;
}

/** The data of a cluster of three nodes, below one directory. */
export interface DataSet {
  /** The packages that a release needs to write this set. */
  readonly needs: readonly (keyof Packages)[];
  /** The last release that can write this set, if the current one cannot. */
  readonly lastRelease?: string;
  write(packages: Packages, directory: string): Promise<void>;
  /** Opens the data, checks that they are writable, and returns their contents as JSON values. This changes the directory. */
  read(packages: Packages, directory: string): Promise<object>;
}

/** Only a call that hangs reaches this deadline. */
export const LONG_DEADLINE = { deadline: 60_000 };

type NodeName = 'a' | 'b' | 'c';
export type Nodes = readonly [Core.RunningNode, Core.RunningNode, Core.RunningNode];

export type StorageKind = 'file' | 'level' | 'driver';

const STORAGES: Readonly<Record<StorageKind, (packages: Packages, directory: string) => ContainerModule>> = {
  // Segments are preallocated, so small ones keep the archives small.
  file: (packages, directory) => packages['storage-file'].fileStorage({ directory, segmentBytes: 65_536 }),
  level: (packages, directory) => packages['storage-level'].levelStorage({ directory }),
  driver: (packages, directory) => packages['storage-driver'].oneFileStorage({ directory }),
};

export interface RunOptions {
  readonly directory: string;
  /** The cluster's name. */
  readonly name?: string;
  readonly parts: readonly ContainerModule[];
  /** Returns a further part, which differs between the nodes. */
  readonly ownPart?: (self: NodeName) => ContainerModule;
  readonly storage?: StorageKind;
  /** Encrypts the storage. */
  readonly keys?: Encryption.Keys | undefined;
  /** Leaves the data as a crash does, with the last writes in the log instead of a final snapshot. */
  readonly crashes?: boolean;
}

/** Runs `work` on three nodes in this process. */
export const withNodes = async <Result>(
  packages: Packages,
  { directory, name = 'released', parts, ownPart, storage = 'file', keys, crashes = false }: RunOptions,
  work: (nodes: Nodes) => Promise<Result>,
): Promise<Result> => {
  const { colocated, MemoryNetwork, memoryTransport, startNode } = packages.core;
  const network = new MemoryNetwork();
  const start = (self: NodeName): Promise<Core.RunningNode> => {
    const plain = STORAGES[storage](packages, `${directory}/${self}`);
    return startNode(
      { self, name, cluster: colocated(['a', 'b', 'c']) },
      memoryTransport(network),
      keys === undefined ? plain : packages.encryption.encrypted(plain, keys),
      ...parts,
      ...(ownPart === undefined ? [] : [ownPart(self)]),
    );
  };
  const starts = [start('a'), start('b'), start('c')] as const;
  const image = `${directory}-crashed`;
  let result: Result;
  try {
    result = await work(await Promise.all(starts));
    if (crashes) copyDirectory(directory, image);
  } finally {
    // Even after a failure, every node must release its directory, which the caller may open again.
    const stops = (await Promise.allSettled(starts)).flatMap((each) => (each.status === 'fulfilled' ? [each.value.stop()] : []));
    await Promise.allSettled(stops);
    await Promise.all(stops);
  }
  if (crashes) {
    await rm(directory, { recursive: true });
    await rename(image, directory);
  }
  return result;
};
