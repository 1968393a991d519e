import { defer, from, lastValueFrom, type ObservableInput, toArray } from 'rxjs';
import { IDENTITY_KEY } from '../../cluster/identity/stored-identity.js';
import type { BackupCipher } from '../../encoding/backup-encryption.js';
import { errorFrom, StorageError, SynodError } from '../../errors.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';
import { backupContents } from './stream-backup-chunks.js';

/** Returns the function that takes the chunks of one role's checkpoint, or undefined if they should be returned with the other data. */
export type Receivers = (group: string, role: string) => ((chunk: Uint8Array) => void) | undefined;

/**
 * Reads a backup, and passes its states to the receivers that `begin` returns. `origin` has the backup's names and members, and no data yet.
 * `cipherOf` is called after `begin`, and only for an encrypted backup.
 */
export type BackupStream = (
  begin: (origin: PersistedData) => Promise<Receivers>,
  cipherOf?: () => BackupCipher | undefined,
) => Promise<PersistedData>;

const streams = new WeakMap<DataCopy, BackupStream>();

/** Returns the way to read a copy without holding it in memory, if `backupCopy` made it. */
export const streamOf = (copy: DataCopy): BackupStream | undefined => streams.get(copy);

async function* chunksOf(label: string, read: () => ObservableInput<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    const source = read();
    // An observable or a promise cannot be paused, so its chunks are collected first.
    yield* Symbol.asyncIterator in source || Symbol.iterator in source
      ? (source as AsyncIterable<Uint8Array>)
      : await lastValueFrom(from(source).pipe(toArray()));
  } catch (error) {
    if (error instanceof SynodError) throw error;
    throw new StorageError('STORAGE_FAILED', `${label} cannot be read: ${errorFrom(error).message}`, { cause: error });
  }
}

const readBackup = async (
  label: string,
  bytes: AsyncIterable<Uint8Array>,
  ...[begin, cipherOf = () => undefined]: Parameters<BackupStream>
): Promise<PersistedData> => {
  const roles = new Map<string, { readonly checkpoint?: Uint8Array[]; readonly records: [] }>();
  let origin: PersistedData | undefined;
  let omitted = new Set<string>();
  let receiverOf: Receivers | undefined;
  let receive: ReturnType<Receivers>;
  for await (const part of backupContents(label, bytes, cipherOf)) {
    if (part.kind === 'header') {
      const { cluster, node, groups, members } = part.metadata;
      omitted = new Set(groups);
      origin = { cluster, node, generation: '', position: 0, roles, isBackup: true, ...(members && { members }) };
      receiverOf = await begin(origin);
    } else if (part.kind === 'group') {
      const { name, role } = part.group;
      const [receiver, checkpoint] = [receiverOf?.(name, role), [] as Uint8Array[]];
      roles.set(`${name}/${role}`, receiver === undefined ? { checkpoint, records: [] } : { records: [] });
      receive = receiver ?? ((chunk) => checkpoint.push(chunk));
      omitted.delete(name);
    } else if (part.kind === 'chunk') receive?.(part.piece);
    else if (part.founding.length > 0) roles.set(IDENTITY_KEY, { checkpoint: [part.founding], records: [] });
  }
  return { ...(origin as PersistedData), omittedGroups: [...omitted] };
};

/**
 * Wraps a backup made by `node.backup()` for use with `restoreNode` and `readData`. `read` returns its bytes in chunks of any size: as a
 * Node stream, a promise of all bytes, or an array of chunks. `label` names the backup in messages.
 *
 *     backupCopy('shop.backup', () => createReadStream('shop.backup'));
 *
 * Reading fails with `StorageError`: `NO_BACKUP` if the data is not a backup, `BACKUP_VERSION` if another version of Synod made it,
 * `BACKUP_TRUNCATED` if its end is missing, `BACKUP_DAMAGED` if a checksum is wrong, `STORAGE_FAILED` if `read` fails. An
 * encrypted backup fails with `ENCRYPTED`, unless `read` decrypts it, or it is restored into an encrypted storage.
 */
export const backupCopy = (label: string, read: () => ObservableInput<Uint8Array>): DataCopy => {
  const stream: BackupStream = (...args) => readBackup(label, chunksOf(label, read), ...args);
  const copy: DataCopy = { label, read: () => defer(() => stream(async () => () => undefined)) };
  streams.set(copy, stream);
  return copy;
};
