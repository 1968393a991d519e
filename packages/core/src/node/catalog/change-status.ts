import { brandClass } from '../../duplicate-package-support.js';
import { RefusedError } from '../../errors.js';

/** Progress of a membership change in one group. */
export interface ChangeProgress {
  readonly group: string;
  /** Human-readable description of what the group's membership change is waiting for; absent once the group has completed the change. */
  readonly waitsFor?: string;
  /**
   * The nodes whose programs lack the group, if a node that adds itself waits for them.
   * @internal
   */
  readonly lackedBy?: readonly string[];
  /**
   * True for a node that adds itself if the group may be new, and wait for a voter that is down. A leader's response disproves that.
   * @internal
   */
  readonly mayBeUnformed?: boolean;
}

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

/**
 * Returns the `FIXED_MEMBERS` error for a group that cannot be reconfigured. `changed` lists the groups that had applied the change before
 * this group was deployed.
 */
export const fixedMembers = (group: string, reason: string, changed: readonly string[] = []): GroupRefusedError => {
  const outcome =
    changed.length === 0 ? 'nothing was changed in any group' : `only ${changed.join(', ')} changed. Keep its members running`;
  return new GroupRefusedError(group, new RefusedError('FIXED_MEMBERS', `${reason}, so ${outcome}`));
};
