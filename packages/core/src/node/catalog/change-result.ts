import { knowCopies } from '../../copies.js';
import { RefusedError } from '../../errors.js';

/** How far a change is in one group. */
export interface ChangeProgress {
  readonly group: string;
  /** In words; absent once the group is done with it. */
  readonly waitsFor?: string;
}

/** One group refuses a change of members. The groups that were reported as done have made it. */
export class GroupRefusedError extends RefusedError {
  static {
    knowCopies(GroupRefusedError, 'GroupRefusedError');
  }

  constructor(
    readonly group: string,
    override readonly cause: RefusedError,
  ) {
    super(cause.code, `group ${group}: ${cause.message}`, { cause });
  }
}

/** `changed`: the groups that had made the change before this one was deployed. */
export const fixedMembers = (group: string, reason: string, changed: readonly string[] = []): GroupRefusedError => {
  const outcome =
    changed.length === 0 ? 'nothing was changed in any group' : `only ${changed.join(', ')} changed. Keep its members running`;
  return new GroupRefusedError(group, new RefusedError('FIXED_MEMBERS', `${reason}, so ${outcome}`));
};
