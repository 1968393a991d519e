import type { Observable } from 'rxjs';
import type { MemberChanges, SubmitOptions } from '../replication/client-types-and-errors.js';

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

/** A cluster member, as the local node knows it. */
export interface Member {
  readonly node: string;
  /** The roles that the member has in at least one group. */
  readonly roles: readonly string[];
  /** The member's address, in its transport's format (`reachedAt`); absent until this node has learned it. */
  readonly at?: string;
  /** True if the member responds to this node. A failure is detected within half a minute, or immediately if the transport reports it. */
  readonly answers: boolean;
}

/** The membership of a deployment, across all its groups. */
export interface Members {
  /** Returns the members as this node knows them. The node learns of changes shortly after they are made. */
  list(): readonly Member[];
  /**
   * Returns the nodes that an unfinished membership change removes, as far as this node knows. They must keep running until it completes.
   */
  leaving(): readonly string[];
  /**
   * True if this node knows a node of that name: a member, a former member, or a running node that may become one. `change` accepts the
   * removal of an unknown name without an error, since that node may have left long ago, so use this method to validate names that people
   * type.
   */
  knows(node: string): boolean;
  /**
   * Changes the membership (reconfiguration) of every group in the cluster, including groups that this node does not run, while all keep
   * serving. Resolves once no group needs the removed nodes, which may then be shut down and their data deleted. If the call is
   * interrupted, call it again; groups that have completed the change report that they are done.
   *
   * Rejects with `GroupRefusedError` for the same reasons as that group's `changeMembers`. If the code is `FIXED_MEMBERS`, the group can
   * never change its members, and no group was changed. `deadline` covers all groups together; by default, each group has 10 minutes.
   */
  change(changes: MemberChanges, options?: SubmitOptions): Promise<void>;
  /** Observable form of `change`. Starts on subscription, and emits progress, including the reason for any wait. */
  change$(changes: MemberChanges, options?: SubmitOptions): Observable<ChangeProgress>;
}
