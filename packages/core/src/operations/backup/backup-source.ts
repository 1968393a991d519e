import { defer, from, lastValueFrom, type ObservableInput, toArray } from 'rxjs';
import { IDENTITY_KEY } from '../../cluster/identity/stored-identity.js';
import { BackupReader } from '../../encoding/backup-reader.js';
import { errorFrom, StorageError, SynodError } from '../../errors.js';
import type { DataCopy, PersistedData } from '../../storage/offline-reader-interface.js';

/** Returns the function that takes the chunks of one role's checkpoint, or undefined if they should be returned with the other data. */
export type Receivers = (group: string, role: string) => ((chunk: Uint8Array) => void) | undefined;

/** Reads a backup, and passes its states to the receivers that `begin` returns. `origin` has the backup's names, and no data yet. */
export type BackupStream = (begin: (origin: PersistedData) => Promise<Receivers>) => Promise<PersistedData>;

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

const readBackup = async (label: string, chunks: AsyncIterable<Uint8Array>, begin: Parameters<BackupStream>[0]): Promise<PersistedData> => {
  const reader = new BackupReader(label);
  const roles = new Map<string, { readonly checkpoint?: Uint8Array[]; readonly records: [] }>();
  const dataOf = ({ cluster, node }: { readonly cluster: string; readonly node: string }): PersistedData => ({
    cluster,
    node,
    generation: '',
    position: 0,
    roles,
    isBackup: true,
  });
  const receivers: ((chunk: Uint8Array) => void)[] = [];
  let receiverOf: Receivers | undefined;
  const open = (group: string, role: string): ((chunk: Uint8Array) => void) => {
    const [receiver, checkpoint] = [receiverOf?.(group, role), [] as Uint8Array[]];
    roles.set(`${group}/${role}`, receiver === undefined ? { checkpoint, records: [] } : { records: [] });
    return receiver ?? ((chunk) => checkpoint.push(chunk));
  };
  for await (const bytes of chunks) {
    const { metadata } = reader.add(bytes);
    if (metadata === undefined) continue;
    receiverOf ??= await begin(dataOf(metadata));
    for (const [i, { name, role, pieces }] of reader.takeChunks().entries()) {
      const receiver = (receivers[i] ??= open(name, role));
      for (const piece of pieces) receiver(piece);
    }
  }
  const backup = reader.finish();
  if (backup.founding.length > 0) roles.set(IDENTITY_KEY, { checkpoint: [backup.founding], records: [] });
  const included = new Set(backup.states.map(({ name }) => name));
  return { ...dataOf(backup), omittedGroups: backup.groups.filter((group) => !included.has(group)) };
};

/**
 * Wraps a backup made by `node.backup()` for use with `restoreNode` and `readData`. `read` returns its bytes in chunks of any size: as a
 * Node stream, a promise of all bytes, or an array of chunks. `label` names the backup in messages.
 *
 *     backupCopy('shop.backup', () => createReadStream('shop.backup'));
 *
 * Reading fails with `StorageError`: `NO_BACKUP` if the data is not a backup, `BACKUP_VERSION` if another version of Synod made it,
 * `BACKUP_TRUNCATED` if its end is missing, `BACKUP_DAMAGED` if a checksum is wrong, `STORAGE_FAILED` if `read` fails.
 */
export const backupCopy = (label: string, read: () => ObservableInput<Uint8Array>): DataCopy => {
  const stream: BackupStream = (begin) => readBackup(label, chunksOf(label, read), begin);
  const copy: DataCopy = { label, read: () => defer(() => stream(async () => () => undefined)) };
  streams.set(copy, stream);
  return copy;
};
