import type { Closed, Optional } from './field-types.js';
import type { GroupStatus } from './group-status.js';
import type { ReportedAcceptorGauges, ReportedLeaderGauges, ReportedLearnerGauges, ReportedProposerGauges } from './log-gauges.js';
import type { Digest } from './replica-health.js';

/** The built-in fields of a group's status that Synod's own code may read. */
interface BuiltInFields extends ReportedAcceptorGauges, ReportedLeaderGauges, ReportedLearnerGauges, ReportedProposerGauges {
  /** On the leader of a log: each replica's execution position. In Speculative Paxos: this replica's speculative position. */
  executed: Readonly<Record<string, number>> | number;
  digests: readonly Digest[];
  /** True if the callers of all nodes may be waiting for this node's replica to execute its backlog. */
  hasGroupBacklog: boolean;
  /** While the group is unavailable: the `maxFrameBytes` of a member that has another one, and other settings for a group. */
  'synod:peerFrameBytes': number;
  /** A `DurableActorsStatus`. */
  durableActors: object;
}

/**
 * `GroupStatus` as Synod's own code reads it: a misspelled field is a compile error. Older nodes may lack any optional field, and a custom
 * protocol may give another type to one that `GroupStatus` does not declare.
 */
export type ClosedGroupStatus = Closed<GroupStatus> & Readonly<Optional<Omit<BuiltInFields, keyof Closed<GroupStatus>>>>;

/** The statuses of a node's groups, by name. */
export type ClosedGroups = Readonly<Record<string, ClosedGroupStatus>>;

/** The result of a built-in protocol's `status`. */
export type ProtocolStatus = Optional<ClosedGroupStatus>;
