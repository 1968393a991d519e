import { backupCopy, memoryStorage, restoreNode } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { from, lastValueFrom, toArray } from 'rxjs';
import { DeployedCluster } from './deployed-cluster.js';

/** The only key of each group in a foreign backup. */
export const BACKUP_KEY = 'from the backup';

const backups = new Map<string, Promise<Uint8Array[]>>();

const takeBackup = (groups: readonly string[]): Promise<Uint8Array[]> => {
  const source = new DeployedCluster({ nodes: ['a'], groups: groups.map((name) => ({ name })) }, 999);
  source.name = 'source';
  source.launch('a').run(3000);
  for (const group of groups) source.outcome(source.put$('a', BACKUP_KEY, group));
  return source.settle(lastValueFrom(from(source.node('a').backup()).pipe(toArray())));
};

/** Returns a backup of another cluster that has the same groups. */
export const foreignBackup = async (cluster: DeployedCluster): Promise<DataCopy> => {
  const groups = cluster.groups.map(({ name }) => name);
  if (!backups.has(groups.join())) backups.set(groups.join(), takeBackup(groups));
  const bytes = await backups.get(groups.join())!;
  return backupCopy('backup', () => bytes);
};

/** Gives a stopped node a new volume with a foreign backup, and keeps the cluster's name. */
export const restoreForeignBackup = async (cluster: DeployedCluster, self: string): Promise<void> => {
  const volume = cluster.newVolume(self);
  const options = { self, name: cluster.name, cluster: cluster.initial };
  await restoreNode(options, [await foreignBackup(cluster)], memoryStorage(volume), ...cluster.program().values());
  cluster.storages.set(self, volume);
};
