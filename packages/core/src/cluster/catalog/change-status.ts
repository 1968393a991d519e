import { brandClass } from '../../duplicate-package-support.js';
import { RefusedError } from '../../errors.js';

/** The error when one group refuses a cluster-wide membership change. Groups that were already reported as done have applied the change. */
export class GroupRefusedError extends RefusedError {
  static {
    brandClass(GroupRefusedError, 'GroupRefusedError');
  }

  constructor(
    readonly group: string,
    override readonly cause: RefusedError,
  ) {
    super(cause.code, `group ${group}: ${cause.message}`, { cause });
  }
}

/** `changed` lists the groups that had applied the change before this group was deployed. */
export const fixedMembers = (group: string, reason: string, changed: readonly string[] = []): GroupRefusedError => {
  const outcome =
    changed.length === 0 ? 'nothing was changed in any group' : `only ${changed.join(', ')} changed. Keep its members running`;
  return new GroupRefusedError(group, new RefusedError('FIXED_MEMBERS', `${reason}, so ${outcome}`));
};
