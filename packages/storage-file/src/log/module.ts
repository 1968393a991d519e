import { LOGGER, type Logger, SCHEDULER } from '@synod/core';
import { type Disk, STORAGE } from '@synod/core/storage';
import { ContainerModule } from 'inversify';
import type { SchedulerLike } from 'rxjs';
import { FileStorage } from './file-storage.js';
import type { FileStorageOptions } from './options.js';

/**
 * A part that provides a node's storage on any `Disk`, such as one in a browser or the simulated disk. Each node needs its own disk. The
 * logger and scheduler default to the deployment's.
 *
 *     createNode({ self: 'a', cluster }, simulated(parts), logStorage({ disk: parts.disk }), counters);
 */
export const logStorage = ({ disk, ...options }: { readonly disk: Disk } & FileStorageOptions): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(STORAGE)
      .toResolvedValue(
        (logger: Logger | undefined, scheduler: SchedulerLike | undefined) =>
          new FileStorage(disk, { ...(logger && { logger }), ...(scheduler && { scheduler }), ...options }),
        [
          { serviceIdentifier: LOGGER, optional: true },
          { serviceIdentifier: SCHEDULER, optional: true },
        ],
      )
      .inSingletonScope();
  });
