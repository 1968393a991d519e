import type { ServiceIdentifier } from 'inversify';

/** A dependent group, which inherits its members from a log, and this node's roles in that group. */
export interface DependentGroup {
  readonly name: string;
  readonly roles: readonly string[];
  readonly refuses: AcceptorChangeCheck;
  /**
   * True if the program does not assign the group to this log. The group then inherits the members only if the log's configuration already
   * lists it.
   */
  readonly onlyIfListed?: boolean;
}

/**
 * Validates a group's new acceptors. Returns a human-readable reason why they are unacceptable, or undefined. The acceptors that `stay`
 * must form quorums of the new set, or nothing could be decided if the new nodes died during the reconfiguration.
 */
export type AcceptorChangeCheck = (acceptors: readonly string[], stay: readonly string[]) => string | undefined;

/** Token in a log's container: the groups without a log that inherit this log's members. */
export const DEPENDENT_GROUPS = Symbol.for('@synod/core/followers') as ServiceIdentifier<readonly DependentGroup[]>;

/**
 * Token in the container of a group without a log: the names of the logs that may decide its membership. Unbound if the membership is
 * fixed.
 */
export const MEMBERSHIP_SOURCES = Symbol.for('@synod/core/members-of') as ServiceIdentifier<readonly string[]>;
