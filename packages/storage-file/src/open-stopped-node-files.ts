import { stat } from 'node:fs/promises';
import { StorageError } from '@synod/core';
import type { DataCopy } from '@synod/core/storage';
import { catchError, defer, of, switchMap } from 'rxjs';
import { copyOn } from './log/read-only-copy.js';
import { ReadOnlyDisk } from './read-only-disk.js';

/**
 * Gives read-only access to the files of a stopped node, or to a copy of them, for `readData` and `restoreNode` of `@synod/core`. The
 * directory is not modified, so it may be on read-only media.
 */
export const fileCopy = ({ directory }: { readonly directory: string }): DataCopy => {
  const disk = new ReadOnlyDisk(directory);
  const label = disk.directory;
  const copy = copyOn(disk, label);
  return {
    label,
    read: () =>
      defer(() => stat(label)).pipe(
        catchError(() => of(undefined)),
        switchMap((found) => {
          if (!found?.isDirectory())
            throw new StorageError('NO_DATA', found === undefined ? `there is no ${label}` : `${label} is not a directory`);
          return copy.read();
        }),
      ),
  };
};
