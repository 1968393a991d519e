import { errorFrom, StorageError } from '@synod/core';
import type { DataCopy, Disk, PersistedData } from '@synod/core/storage';
import { FileStorage } from './file-storage.js';
import { IDENTITY_FILE, readWholeFile } from './log-files.js';
import { type Steps, sequence, wait } from './observable-coroutines.js';

/** Returns a `DataCopy` that reads a node's data from a read-only disk. */
export const copyOn = (disk: Disk, label: string): DataCopy => ({
  label,
  read: () =>
    sequence(function* (): Steps<PersistedData> {
      const owner = yield* readOwner(disk, label);
      // Opening the storage validates the rest of the identity file, and all other files.
      const storage = new FileStorage(disk, { label });
      try {
        const recovered = yield* wait(storage.open({ ...owner, newGeneration: '' }));
        const { stateDirectory } = storage;
        return { ...recovered, ...owner, ...(stateDirectory !== undefined && { stateDirectory }) };
      } finally {
        yield* wait(storage.close());
      }
    }),
});

function* identityOf(disk: Disk, label: string): Steps<Uint8Array | undefined> {
  try {
    return (yield* wait(disk.list())).includes(IDENTITY_FILE) ? yield* readWholeFile(disk, IDENTITY_FILE) : undefined;
  } catch (thrown) {
    const cause = errorFrom(thrown);
    throw new StorageError('STORAGE_FAILED', `${label} cannot be read: ${cause.message}`, { cause });
  }
}

function* readOwner(disk: Disk, label: string): Steps<{ readonly cluster: string; readonly node: string }> {
  const bytes = yield* identityOf(disk, label);
  if (bytes === undefined)
    throw new StorageError(
      'NO_DATA',
      `${label} cannot be read as file storage: there is no file ${IDENTITY_FILE} in it. Keep its files: they may belong to another storage, such as a driver`,
    );
  const [, body = ''] = new TextDecoder().decode(bytes).split('\n');
  try {
    const { cluster, node } = JSON.parse(body) as { cluster: string; node: string };
    return { cluster, node };
  } catch {
    // Opening the storage will report the problem with the identity file.
    return { cluster: '', node: '' };
  }
}
