import { concatBytes } from '../../encoding/concat-bytes.js';
import { StorageError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';

/**
 * Storage key of the record that marks a restore as in progress or complete. It cannot collide with a role's key, since these contain a
 * slash.
 */
export const RESTORE_ROLE = 'restored';

/** The record that a restore writes first, to mark the node's data as incomplete until it writes `doneMark`. */
export const IN_PROGRESS = Uint8Array.of(0);
/** The first byte of the record that completes a restore. Earlier releases wrote only this byte. */
const DONE = 1;

/** Returns the record that completes a restore of these groups. */
export const doneMark = (groups: readonly string[]): Uint8Array =>
  concatBytes([Uint8Array.of(DONE), new TextEncoder().encode(JSON.stringify(groups))]);

const lastMarkIn = ({ roles }: Pick<Recovered, 'roles'>): Uint8Array | undefined => {
  const mark = roles.get(RESTORE_ROLE);
  return mark && [...(mark.checkpoint ?? []), ...mark.records].at(-1);
};

/** Returns the groups that were restored into the node's cluster. Undefined if no restore has recorded them in this data. */
export const restoredGroupsIn = (recovered: Pick<Recovered, 'roles'>): ReadonlySet<string> | undefined => {
  const mark = lastMarkIn(recovered);
  return mark === undefined || mark.length === 1 ? undefined : new Set(JSON.parse(new TextDecoder().decode(mark.subarray(1))));
};

/** True if a restore was started but not finished, so the data is incomplete. */
export const isHalfRestored = (recovered: Pick<Recovered, 'roles'>): boolean =>
  recovered.roles.has(RESTORE_ROLE) && lastMarkIn(recovered)?.[0] !== DONE;

/** Throws `StorageError` (`HALF_RESTORED`) if the data is from an unfinished restore. */
export const refuseHalfRestored = (node: string, recovered: Recovered): void => {
  if (isHalfRestored(recovered))
    throw new StorageError(
      'HALF_RESTORED',
      `the data of node ${node} is incomplete, because its restore was interrupted. Restore it again from the same copies`,
    );
};
