import type { ServiceIdentifier } from 'inversify';

/**
 * A group that has no log of its own to decide membership changes, and so inherits its members from another group's log. `roles` are this
 * node's roles in it.
 */
export interface DependentGroup {
  readonly name: string;
  readonly roles: readonly string[];
  readonly refuses: AcceptorChangeCheck;
  /**
   * True if the group does not name the log that it inherits its members from, and the node has several. It then inherits from a log only
   * if that log's recorded configuration already lists the group.
   */
  readonly onlyIfListed?: boolean;
}

/**
 * Validates a group's new acceptors. Returns a human-readable reason why they are unacceptable, or undefined. The `retained` acceptors must
 * form quorums of the new set, or nothing could be decided if the new nodes died during the reconfiguration.
 */
export type AcceptorChangeCheck = (acceptors: readonly string[], retained: readonly string[]) => string | undefined;

/**
 * Injection token in the container of a group with a log: the groups that have no log of their own, and inherit their members from this
 * one.
 */
export const DEPENDENT_GROUPS = Symbol.for('@synod/core/followers') as ServiceIdentifier<readonly DependentGroup[]>;

/**
 * Token in the container of a group without a log: the names of the logs that may decide its membership. Unbound if the membership is
 * fixed.
 */
export const MEMBERSHIP_SOURCES = Symbol.for('@synod/core/members-of') as ServiceIdentifier<readonly string[]>;
