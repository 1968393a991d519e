import { ConfigurationError, LOGGER, SCHEDULER, silentLogger } from '@synod/core';
import { checkOwnDirectory, SCOPE } from '@synod/core/internal';
import { STORAGE } from '@synod/core/storage';
import type { ResolutionContext, ServiceIdentifier } from 'inversify';
import type { ResolvedOptions } from '../api/options.js';
import { ActorStore } from './actor-store.js';
import type { DiskOptions } from './file/disk-state.js';
import { LmdbDirectory, loadLmdb } from './file/lmdb-directory.js';

/** Replaces the files of a group's store. The simulator binds it. */
export const DISK_OPTIONS = Symbol.for('@synod/durable-actors/disk') as ServiceIdentifier<DiskOptions>;

/** Creates a node's replica. It opens no file yet. Throws `ConfigurationError` (`BAD_GROUP_NAME`, `BAD_OPTION`, `MISSING_PACKAGE`). */
export const createStore = (context: ResolutionContext, { name, onDisk }: ResolvedOptions): ActorStore => {
  const replaced = context.get(DISK_OPTIONS, { optional: true });
  if (replaced !== undefined) return new ActorStore(replaced);
  // A program that reads or restores a backup runs no node, and has no scheduler.
  const scheduler = context.get(SCHEDULER, { optional: true });
  const isRunning = scheduler !== undefined;
  if (!(onDisk || isRunning)) return new ActorStore();

  const storage = context.get(STORAGE, { optional: true });
  const stateDirectory = storage?.stateDirectory;
  if (onDisk && stateDirectory === undefined && storage?.capabilities.durable === true)
    throw new ConfigurationError(
      'BAD_OPTION',
      `durableActors: onDisk needs a directory, and the storage of this node offers none. An encrypted storage does not, because the file of the actors would be plaintext. Use fileStorage({ … }) without encrypted(…), or omit onDisk`,
    );
  const logger = context.get(LOGGER, { optional: true }) ?? silentLogger;
  const directory = stateDirectory === undefined ? undefined : new LmdbDirectory(stateDirectory, name, logger);
  if (onDisk && directory !== undefined) checkOwnDirectory(directory.path);
  // Without `onDisk`, a node reads the file of an earlier run into memory, and then deletes it.
  const hasFiles = directory !== undefined && (onDisk || directory.list().length > 0);
  if (!hasFiles && isRunning) return new ActorStore();
  if (hasFiles) loadLmdb();

  const store = new ActorStore({ directory, keepsRows: onDisk, logger, scheduler });
  context.get(SCOPE, { optional: true })?.onClose(() => {
    store.onDisk?.close();
    return directory?.whenClosed();
  });
  return store;
};
