import { concatBytes } from '../../encoding/concat-bytes.js';
import { StorageError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';
import { lastRecordOf } from '../../storage/with-last-records.js';

/**
 * Storage key of the record that marks a restore as in progress or complete. It cannot collide with a role's key, since these contain a
 * slash.
 */
export const RESTORE_ROLE = 'restored';

/** The record that a restore writes first, to mark the node's data as incomplete until it writes `doneMark`. */
export const IN_PROGRESS = Uint8Array.of(0);
/** The first byte of the record that completes a restore. Earlier releases wrote only this byte. */
const DONE = 1;

/** The extent of a restore. Every node that it writes has the same manifest. */
export interface RestoreManifest {
  readonly groups: readonly string[];
  /** The nodes that were written, each with the id of its data directory. */
  readonly generations: readonly (readonly [node: string, generation: string])[];
}

export const doneMark = (manifest: RestoreManifest): Uint8Array =>
  concatBytes([Uint8Array.of(DONE), new TextEncoder().encode(JSON.stringify(manifest))]);

export const restoreManifestIn = (recovered: Pick<Recovered, 'roles'>): RestoreManifest | undefined => {
  const mark = lastRecordOf(recovered.roles.get(RESTORE_ROLE));
  return mark === undefined || mark.length === 1 ? undefined : JSON.parse(new TextDecoder().decode(mark.subarray(1)));
};

/** True if a restore was started but not finished, so the data is incomplete. */
export const isHalfRestored = (recovered: Pick<Recovered, 'roles'>): boolean =>
  recovered.roles.has(RESTORE_ROLE) && lastRecordOf(recovered.roles.get(RESTORE_ROLE))?.[0] !== DONE;

/** Throws `StorageError` (`HALF_RESTORED`) if the data is from an unfinished restore. */
export const refuseHalfRestored = (node: string, recovered: Recovered): void => {
  if (isHalfRestored(recovered))
    throw new StorageError(
      'HALF_RESTORED',
      `the data of node ${node} is incomplete, because its restore was interrupted. Restore it again from the same copies`,
    );
};

/** The error of a restored node that finds `node`, which was restored with it, running on another data directory. */
export const missingRestoredDataError = (node: string): StorageError =>
  new StorageError(
    'HALF_RESTORED',
    `node ${node} was restored together with this node, but runs without its restored data, so its groups may have started empty. Stop all nodes and restore again into empty directories, all in place before any node starts. If the data was in place and has been lost since, first take a new backup, and restore that`,
  );

/** The error of a restored node that meets `other`, which another restore has written. Their states may differ at the same slots. */
export const separateRestoresError = (self: string, other: string): StorageError =>
  new StorageError(
    'OTHER_CLUSTER',
    `nodes ${self} and ${other} were restored separately, so their data may differ. Keep the restored data of one node, move that of the others aside, and start all nodes again: the empty ones catch up`,
  );
