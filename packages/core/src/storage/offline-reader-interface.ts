import type { ObservableInput } from 'rxjs';
import type { BackupMember } from '../encoding/backup-writer.js';
import type { Recovered } from './storage.js';

/** All persisted data of one node, with that node's identity. */
export interface PersistedData extends Recovered {
  readonly cluster: string;
  readonly node: string;
  /** True if this is a backup of the cluster's group states instead of one node's data. See `RecoveredGroupData.isBackup`. */
  readonly isBackup?: boolean;
  /** The groups that the cluster had, but that this backup leaves out. */
  readonly omittedGroups?: readonly string[];
  /** @internal The cluster's members at the time of this backup. Absent in a node's data, and in a backup of 0.14 or earlier. */
  readonly members?: readonly BackupMember[];
  /** The directory with the files of the node's on-disk state machines (`Storage.stateDirectory`). It is only read, and need not exist. */
  readonly stateDirectory?: string;
}

/** Read-only access to the data of a stopped node, or to a copy of it. Each storage has its own implementation. */
export interface DataCopy {
  /** The name of the copy in messages, such as its directory. */
  readonly label: string;
  /**
   * Reads all the data, and leaves nothing open. Fails with `StorageError`: `STORAGE_LOCKED` while a node runs on it, `NO_DATA` if it holds
   * no node's data, or the error of the storage's `open` if the data is corrupt.
   */
  read(): ObservableInput<PersistedData>;
}
