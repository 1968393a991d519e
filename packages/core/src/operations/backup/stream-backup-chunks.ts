import { bootstrapSetField, formatClusterIds } from '../../cluster/identity/founding-nodes.js';
import { BackupReader } from '../../encoding/backup-reader.js';
import type { BackupMetadata } from '../../encoding/backup-writer.js';
import { decodeField } from '../../encoding/field-bytes.js';

/** One chunk of a group's snapshot in a backup. */
export interface BackupChunk {
  readonly group: string;
  /** The position in the group's snapshot, from 0. */
  readonly index: number;
  readonly piece: Uint8Array;
}

/** The origin and the extent of a backup. */
interface BackupExtent {
  /** The ids that its cluster has had. Empty if the cluster had none yet. */
  readonly clusterIds: readonly string[];
  /** For each group, the slot below which the backup contains all commands. */
  readonly nextSlots: ReadonlyMap<string, number>;
}

/**
 * Streams the chunks of a backup with bounded memory. Only the end of the iteration shows that the backup is complete. Fails with the
 * `StorageError`s of `backupCopy`, or with the error of `bytes`. `onMetadata` is called repeatedly, also if the rest is damaged.
 */
export async function* backupChunks(
  label: string,
  bytes: AsyncIterable<Uint8Array>,
  onMetadata?: (metadata: BackupMetadata) => void,
): AsyncGenerator<BackupChunk, BackupExtent, undefined> {
  const reader = new BackupReader(label);
  const counts = new Map<string, number>();
  for await (const chunk of bytes) {
    try {
      reader.add(chunk);
    } finally {
      if (reader.metadata !== undefined) onMetadata?.(reader.metadata);
    }
    for (const { name: group, pieces } of reader.takeChunks())
      for (const piece of pieces) {
        const index = counts.get(group) ?? 0;
        counts.set(group, index + 1);
        yield { group, index, piece };
      }
  }
  const { founding, states } = reader.finish();
  return {
    clusterIds: founding.length === 0 ? [] : formatClusterIds(decodeField(bootstrapSetField, founding)),
    nextSlots: new Map(states.map(({ name, next }) => [name, next])),
  };
}
