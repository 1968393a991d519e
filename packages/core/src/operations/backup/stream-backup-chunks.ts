import { type BackupCipher, decryptStates } from '../../encoding/backup-encryption.js';
import { decodeBackup } from '../../encoding/backup-reader.js';
import type { BackupPart } from '../../encoding/backup-writer.js';
import { concatBytes } from '../../encoding/concat-bytes.js';

/** One chunk of a group's snapshot in a backup. */
export interface BackupChunk {
  readonly group: string;
  /** The position in the group's snapshot, from 0. */
  readonly index: number;
  readonly piece: Uint8Array;
}

type PartOrChunk = Extract<BackupPart, { kind: 'header' | 'group' | 'end' }> | ({ readonly kind: 'chunk' } & BackupChunk);

/** Streams the parts of a backup, with the states decrypted and their fragments joined to chunks. */
export async function* backupContents(
  label: string,
  bytes: AsyncIterable<Uint8Array>,
  cipherOf: () => BackupCipher | undefined,
): AsyncGenerator<PartOrChunk> {
  const fragments: Uint8Array[] = [];
  let [group, index] = ['', 0];
  for await (const part of decryptStates(label, decodeBackup(label, bytes), cipherOf)) {
    if (part.kind === 'group') [group, index] = [part.group.name, 0];
    if (part.kind !== 'state') yield part;
    else if (!part.ends) fragments.push(part.bytes);
    else yield { kind: 'chunk', group, index: index++, piece: concatBytes([...fragments.splice(0), part.bytes]) };
  }
}

/**
 * Streams the chunks of an unencrypted backup with bounded memory. Only the end of the iteration shows that the backup is complete. Fails
 * with the `StorageError`s of `backupCopy`, or with the error of `bytes`.
 */
export async function* backupChunks(label: string, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<BackupChunk, void, undefined> {
  for await (const part of backupContents(label, bytes, () => undefined)) if (part.kind === 'chunk') yield part;
}
