import { bootstrapSetField, formatClusterIds } from '../../cluster/identity/founding-nodes.js';
import { decodeBackup } from '../../encoding/backup-reader.js';
import { decodeField } from '../../encoding/field-bytes.js';
import { StorageError } from '../../errors.js';

/** The origin and the extent of a backup. */
export interface BackupExtent {
  readonly cluster: string;
  readonly time: number;
  /** The ids that its cluster has had. Empty if the cluster had none yet, or if the backup is damaged. */
  readonly clusterIds: readonly string[];
  /** For each group, the slot below which the backup contains all commands. */
  readonly nextSlots: ReadonlyMap<string, number>;
  /** Set if only the header is intact. */
  readonly damage?: StorageError;
}

/** Reads and verifies a whole backup, which needs no key. Throws the `StorageError`s of `backupCopy` if not even its header is intact. */
export const backupExtentOf = async (label: string, bytes: AsyncIterable<Uint8Array>): Promise<BackupExtent> => {
  let extent: BackupExtent | undefined;
  const nextSlots = new Map<string, number>();
  try {
    for await (const part of decodeBackup(label, bytes)) {
      if (part.kind === 'header') extent = { cluster: part.metadata.cluster, time: part.metadata.time, clusterIds: [], nextSlots };
      if (part.kind === 'group') nextSlots.set(part.group.name, part.group.next);
      if (part.kind === 'end' && part.founding.length > 0)
        extent &&= { ...extent, clusterIds: formatClusterIds(decodeField(bootstrapSetField, part.founding)) };
    }
    return extent as BackupExtent;
  } catch (damage) {
    if (extent === undefined || !(damage instanceof StorageError)) throw damage;
    return { ...extent, damage };
  }
};

/** Returns true if both backups have a common cluster id, or if neither has an id and their clusters have the same name. */
export const areOfSameCluster = (one: BackupExtent, other: BackupExtent): boolean =>
  one.cluster === other.cluster &&
  (one.clusterIds.length + other.clusterIds.length === 0 || one.clusterIds.some((id) => other.clusterIds.includes(id)));
