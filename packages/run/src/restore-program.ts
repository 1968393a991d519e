import { createReadStream } from 'node:fs';
import { backupCopy, type Part, type Topology } from '@synod/core';
import { STORAGE } from '@synod/core/storage';
import { Container } from 'inversify';
import { defaultStorage } from './default-parts.js';
import type { NodeSettings } from './node-settings.js';
import { restoreData } from './restore.js';

const bindsStorage = async (part: Part): Promise<boolean> => {
  const container = new Container();
  try {
    await container.loadAsync(part);
  } catch {
    // The part needs other parts, or is invalid. The restore loads it again, and reports that.
  }
  return container.isBound(STORAGE);
};

/** Restores a backup for a program with these parts, into the storage that the program would start with. */
export const restoreProgram = async (
  { self, cluster: name, directory }: NodeSettings,
  cluster: Topology,
  parts: readonly Part[],
  backup: string,
): Promise<void> => {
  const storage = parts[(await Promise.all(parts.map(bindsStorage))).indexOf(true)];
  await restoreData({
    options: { self, name, cluster },
    from: [backup],
    open: (path) => backupCopy(path, () => createReadStream(path)),
    storage: storage ?? defaultStorage(directory),
    target: storage === undefined ? directory : 'the storage',
    parts: parts.filter((part) => part !== storage),
  });
  console.log('\nNow start all nodes without SYNOD_RESTORE. The data of the other nodes must be empty: they catch up from this one.');
  console.log('Keep the backup until "synod status" shows that no node is behind.');
};
