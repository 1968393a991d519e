import { StorageError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';

/**
 * Storage key of the record that marks a restore as in progress or complete. It cannot collide with a role's key, since these contain a
 * slash.
 */
export const RESTORE_ROLE = 'restored';

/** The record that a restore writes first, to mark the node's data as incomplete until it writes `DONE`. */
export const IN_PROGRESS = Uint8Array.of(0);
export const DONE = Uint8Array.of(1);

/** True if a restore was started but not finished, so the data is incomplete. */
export const isHalfRestored = ({ roles }: Pick<Recovered, 'roles'>): boolean => {
  const mark = roles.get(RESTORE_ROLE);
  return mark !== undefined && [...(mark.checkpoint ?? []), ...mark.records].at(-1)?.[0] !== DONE[0];
};

/** Throws `StorageError` (`HALF_RESTORED`) if the data is from an unfinished restore. */
export const refuseHalfRestored = (node: string, recovered: Recovered): void => {
  if (isHalfRestored(recovered))
    throw new StorageError(
      'HALF_RESTORED',
      `the data of node ${node} is incomplete, because its restore was interrupted. Restore it again from the same copies`,
    );
};
