import { catchError, defer, from, map, type ObservableInput, reduce } from 'rxjs';
import { errorFrom, StorageError, SynodError } from '../../errors.js';
import type { DataCopy } from '../../storage/offline-reader-interface.js';
import { IDENTITY_KEY } from '../identity/stored-identity.js';
import { BackupReader } from './backup-reader.js';

/**
 * Wraps a backup made by `node.backup()` for use with `restoreNode` and `readData`. `read` returns its bytes in chunks of any size: as a
 * Node stream, a promise of all bytes, or an array of chunks. `label` names the backup in messages.
 *
 *     backupCopy('shop.backup', () => createReadStream('shop.backup'));
 *
 * Reading fails with `StorageError`: `NO_BACKUP` if the data is not a backup, `BACKUP_VERSION` if another version of Synod made it,
 * `BACKUP_TRUNCATED` if its end is missing, `BACKUP_DAMAGED` if a checksum is wrong, `STORAGE_FAILED` if `read` fails.
 */
export const backupCopy = (label: string, read: () => ObservableInput<Uint8Array>): DataCopy => ({
  label,
  read: () =>
    defer(() => from(read())).pipe(
      reduce((reader, bytes) => reader.add(bytes), new BackupReader(label)),
      map((reader) => {
        const { cluster, node, states, founding } = reader.finish();
        const roles = new Map(states.map(({ name, role, pieces }) => [`${name}/${role}`, { checkpoint: pieces, records: [] }]));
        if (founding.length > 0) roles.set(IDENTITY_KEY, { checkpoint: [founding], records: [] });
        return { cluster, node, generation: '', position: 0, roles, isBackup: true };
      }),
      catchError((error) => {
        if (error instanceof SynodError) throw error;
        throw new StorageError('STORAGE_FAILED', `${label} cannot be read: ${errorFrom(error).message}`, { cause: error });
      }),
    ),
});
