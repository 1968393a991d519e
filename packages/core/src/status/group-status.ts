import type { NoVoteDiagnosis, ObstacleDiagnosis } from './diagnosis-codes.js';
import type { JobStatus } from './job-status.js';
import type { DisputeStatus, QuarantinedBatch, ReplicaHealthStatus } from './replica-health.js';
import type { Verdict, VerdictEvidence } from './verdict.js';

/** The current status of one group on one node, derived from the gauges of its roles. The fields depend on the protocol. */
export interface GroupStatus {
  readonly roles: readonly string[];
  /** The protocol's name and version, such as `multi-paxos/2`. */
  readonly protocol?: string;
  /** Whether the group can serve this node's callers now, and if not, why. */
  readonly verdict?: Verdict;
  /** The current leader, as far as this node knows. */
  readonly leader?: string;
  /** The leader's ballot, in human-readable form. */
  readonly ballot?: string;
  /** The commit position: all log slots below this one are chosen, that is, decided by consensus. */
  readonly chosen?: number;
  /** The execution position: this node's state machine has executed all log slots below this one. */
  readonly applied?: number;
  /**
   * The batch of commands at which this node has stopped executing the log, because the node repeatedly crashed or hung while executing it.
   */
  readonly quarantined?: QuarantinedBatch;
  /** Present for ten minutes after the writes of the replicas have differed. */
  readonly 'synod:dispute'?: DisputeStatus;
  /** On a replica of `coordination()`: up to 100 jobs and singletons, the failing ones first. */
  readonly 'synod:jobs'?: readonly JobStatus[];
  /** The health of this node's replica. Absent if the node has none, or the protocol does not report it. */
  readonly health?: ReplicaHealthStatus;
  /** The reason why the replica cannot answer commands for now, such as a full disk or writes that no majority has confirmed. */
  readonly stallReason?: string;
  /**
   * Human-readable description of the state or log entries that this node still lacks. Absent if the node is up to date, or the protocol
   * does not report this.
   */
  readonly catchingUp?: string | undefined;
  /** The members, as far as this node knows. Absent if the membership is fixed. */
  readonly members?: readonly string[];
  /** Number of times that the group's members or their roles have changed. */
  readonly membersVersion?: number;
  /** Human-readable description of what the pending reconfiguration is waiting for. Absent if there is none. */
  readonly change?: string;
  /** Human-readable reason why the other members do not let this node vote, such as lost data. Absent if there is no such reason. */
  readonly noVote?: string;
  /** The machine-readable form of `noVote`, the reason why this node may not vote. */
  readonly noVoteDiagnosis?: NoVoteDiagnosis;
  /**
   * True while the change that adds this node to the voters, or replaces it, is incomplete. An election then still needs a quorum of the
   * previous voters, in which this node does not count.
   * @internal
   */
  readonly isBecomingVoter?: boolean;
  /**
   * Set while this node is one of the group's `voters`, has recorded that it lost its data, and has not been admitted or replaced since.
   * @internal
   */
  readonly lostData?: { readonly voters: readonly string[] };
  /** Human-readable reason why the group is unavailable (cannot decide), as far as this node knows. Absent if there is no such reason. */
  readonly obstacle?: string;
  /**
   * The machine-readable form of `obstacle`, the reason why the group is unavailable.
   */
  readonly obstacleDiagnosis?: ObstacleDiagnosis;
  /**
   * The protocol that the group runs, as of its last completed membership change. Absent unless the program has `startedAs`, or the last
   * change of the voters or quorums began or ended in a switched group.
   */
  readonly activeProtocol?: 'multiPaxos' | 'fastPaxos';
  /** The name of the quorum rule that goes with `activeProtocol`. A custom rule is stored as `sets` or `fastSets`. */
  readonly activeQuorums?: string;
  /** The name of the rule that this node's program asks for, while another is active. It is `invalid` if it does not fit the members. */
  readonly wantedQuorums?: string;
  /** On the leader: the members that must ask for the same quorums as it does before the group switches to them. */
  readonly switchWaitsFor?: readonly string[];
  /** On the leader: human-readable reason why the quorums that the programs ask for cannot take effect. */
  readonly switchProblem?: string;
  /** On the leader of a group that has switched its protocol: how to switch back. */
  readonly rollback?: Rollback;
  /** On a voter of a group that switches from Multi-Paxos: true while its data may have fast votes, which release 0.10 refuses. */
  readonly holdsFastVotes?: boolean;
  /** True if the group is new and has never served a request. It starts serving once every voting node runs it. */
  readonly isNew?: boolean;
  /** @internal Set if the group has no `initialMembers`, although the cluster's members have changed: its initial nodes. */
  readonly 'synod:unplacedOn'?: readonly string[];
  /**
   * The nodes that have answered but do not run this group, because their program does not define it. Set only while the group is
   * unavailable.
   */
  readonly lackedBy?: readonly string[];
  /**
   * The replicas with full memory, while those with room are no majority. The commands of clients that may add data are then refused.
   * @internal
   */
  readonly clientsRefusedBy?: readonly string[];
  /**
   * True while this node's replica copies the state of another node.
   * @internal
   */
  readonly isCopyingState?: boolean;
  /** The gauges of the group's plug-ins on this node: `pluginGauges[plugin][role][name]`. Absent if there are none. */
  readonly pluginGauges?: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly [detail: string]: unknown;
}

/** The way from a switched protocol back to the one that the group started with. */
export interface Rollback {
  /** 1 if the previous program can be rolled out at once. 2 if a roll with `startedAs` must first restore the quorums. */
  readonly rolls: 1 | 2;
  /** The name of the quorum rule to which the group returns. */
  readonly quorums: string;
  /** The members without which the group cannot vote or lead at present. All members, if too few respond for `quorums`. */
  readonly needs: readonly string[];
  /**
   * Set if no roll can succeed until the `missing` members are started or replaced. Its `needs` applies from then on: if that is empty,
   * one roll will be enough.
   */
  readonly outage?: { readonly missing: readonly string[]; readonly needs: readonly string[] };
}

/** The subset of `GroupStatus` that nodes poll continuously. */
export interface BriefStatus
  extends Pick<VerdictEvidence, 'quarantined' | 'health' | 'isSplit' | 'stallReason' | 'fullDisks' | 'isLogFull' | 'witnessShortage'> {
  readonly leader?: string | undefined;
  readonly obstacle?: string | undefined;
  readonly obstacleDiagnosis?: ObstacleDiagnosis | undefined;
  readonly members?: readonly string[] | undefined;
  readonly membersVersion?: number | undefined;
  readonly change?: string | undefined;
  /** True if this node is a candidate for leadership, and so notices that a leader is missing. Absent if the protocol does not report it. */
  readonly mayLead?: boolean | undefined;
  /** The first chosen slot that this node's replica has not executed, if there is one. */
  readonly unexecutedSlot?: number | undefined;
  /** The first proposed slot that is not chosen, if this node leads and there is one. */
  readonly unchosenSlot?: number | undefined;
}
