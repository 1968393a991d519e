import { EXTRA_SNAPSHOT_PAUSE } from '@synod/core/internal';
import { ContainerModule } from 'inversify';

const MAX_SNAPSHOT_BYTES = 1024 * 1024;
const MIN_PAUSE_MS = 200;
/** Limits the wear of the disk. */
const MAX_BYTES_PER_MS = 100;

/** A node part that saves a small state soon after each write, so that a program that is edited after a kill has nothing to replay. */
export const extraSnapshots = (): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(EXTRA_SNAPSHOT_PAUSE).toConstantValue((bytes) =>
      bytes > MAX_SNAPSHOT_BYTES ? undefined : Math.max(MIN_PAUSE_MS, bytes / MAX_BYTES_PER_MS),
    );
  });
