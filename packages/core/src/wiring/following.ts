import type { ServiceIdentifier } from 'inversify';

/** A group whose members are those of a log, and the roles of it that this node plays. */
export interface FollowingGroup {
  readonly name: string;
  readonly roles: readonly string[];
  readonly refuses: Refuses;
  /** The program does not assign the group to this log. It follows only if the log's configuration already lists it. */
  readonly onlyIfListed?: boolean;
}

/**
 * Why these can never be the acceptors of a group, in words; undefined if they can. Those that `stay` must be quorums of them: if newcomers died
 * in the middle of the change, nothing could be decided any more.
 */
export type Refuses = (acceptors: readonly string[], stay: readonly string[]) => string | undefined;

/** In the container of a log: the groups that have no log, and whose members are those of this one. */
export const FOLLOWERS = Symbol.for('@synod/core/followers') as ServiceIdentifier<readonly FollowingGroup[]>;

/** In the container of a group without a log: the names of the logs that may decide on its members. Unbound if they never change. */
export const MEMBERS_OF = Symbol.for('@synod/core/members-of') as ServiceIdentifier<readonly string[]>;
