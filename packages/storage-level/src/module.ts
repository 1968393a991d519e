import { LOGGER, type Logger } from '@synod/core';
import { STORAGE } from '@synod/core/storage';
import { refusePermissionModel } from '@synod/storage-file/internal';
import { ContainerModule } from 'inversify';
import { LevelStorage } from './level-storage.js';
import type { LevelStorageOptions } from './options.js';

/**
 * A part that provides a node's storage in a LevelDB database, whose directory is created if needed. Each node needs its own directory.
 *
 *     startNode({ self: 'a', cluster }, zmqTransport({ … }), levelStorage({ directory: './data/a' }), counters);
 */
export const levelStorage = (options: LevelStorageOptions): ContainerModule => {
  refusePermissionModel();
  return new ContainerModule(({ bind }) => {
    bind(STORAGE)
      .toResolvedValue(
        (logger: Logger | undefined) => new LevelStorage({ ...(logger && { logger }), ...options }),
        [{ serviceIdentifier: LOGGER, optional: true }],
      )
      .inSingletonScope();
  });
};
