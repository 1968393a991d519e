/** The gauges of the roles of a replicated log. Each is declared as either reported in the group's status, or internal. */

import type { GaugeSet, NodeInternalGauges, SavingGauges, StatusGauges, VoterGauges } from './built-in-gauges.js';
import type { WitnessShortage } from './diagnosis-codes.js';
import type { Optional } from './field-types.js';
import type { Digest, SplitStatus, WriteTurnStatus } from './replica-health.js';
import type { WatchStatus } from './watch-status.js';

/** The fields of the status that show a protocol switch. */
export type SwitchStatus = Optional<
  StatusGauges<'activeProtocol' | 'activeQuorums' | 'wantedQuorums' | 'switchWaitsFor' | 'switchProblem' | 'rollback' | 'holdsFastVotes'>
>;

interface SwitchGauge {
  /** The status has the fields of this value in place of the gauge. */
  protocolSwitch: SwitchStatus;
}

export interface ReportedAcceptorGauges extends VoterGauges {
  promised: string;
  votes: number;
  retainedBytes: number;
  truncatedBelow: number;
}

export interface ReportedLeaderGauges extends StatusGauges<'change'> {
  phase: string;
  /** Number of slots that are proposed and not chosen yet. */
  open: number;
  /** Number of requests that are not proposed yet. */
  waiting: number;
  queueMs: number;
  overloaded: 'execution' | 'replication';
  /** Size of the log that cannot be truncated yet. */
  unforgettableBytes: number;
  witnessShortage: WitnessShortage;
  fullDisks: readonly string[];
  lease: boolean;
  /** Offset in ms of the log time from the wall clock. */
  logTimeAhead: number;
  mayLead: boolean;
  changeAwaitsLeaders: readonly string[];
  irreplaceableVoters: readonly string[];
  /** The drained voters without which the responding ones are no quorum. */
  'synod:neededVoters': readonly string[];
  /** The preferred leaders, if `election(…)` restricts them. */
  successors: readonly string[];
  /** The reason why this node's program cannot evaluate the group's quorums. */
  unknownQuorums: string;
  /** Fast Paxos: true while the fast path is open. */
  fast: boolean;
  fastClosedReason: string;
  /** Fast Paxos: the estimated mean latency of the recent writes in ms, through the leader and on the fast path. */
  'synod:fastEstimate': { readonly classicMs: number; readonly fastMs: number };
  /** Fast Paxos: the number of crashes that each path survives. */
  tolerates: { readonly classic: number; readonly fast: number };
  /** Present while the log has the format that switches by itself. It is `held` if the node's `format` option forbids that. */
  'synod:formatSwitch': 'pending' | 'held';
}

export interface InternalLeaderGauges {
  /** A `TransferBlockedReason`. */
  'synod:transferBlockedReason': (request: never) => string | undefined;
  /** The nodes that `election(…)` names, while none of them leads. */
  awaitedLeaders: readonly string[];
  hasLostData: boolean;
}

export interface ReportedLearnerGauges
  extends StatusGauges<'catchingUp' | 'isCopyingState' | 'health' | 'stallReason' | 'quarantined' | 'synod:dispute' | 'synod:jobs'> {
  logTime: number;
  format: number;
  /** The state machine's active version. */
  version: number;
  newestVersion: number;
  canDeleteBefore: boolean;
  engine: string;
  sessions: number;
  /** The newest snapshot includes all slots below this one. */
  snapshot: number;
  /** The size of the data at the last `Node.measureData`, or null before the first. */
  'synod:dataBytes': number | null;
  readQueueMs: number;
  /** Absent while no client has a watch session on the replica. */
  'synod:watches': WatchStatus;
  behind: number;
  hasExecutionBacklog: boolean;
  isSplit: boolean;
  split: SplitStatus;
  /** The reason why a state that must be replaced could not be saved. */
  saveFailure: string;
  writeTurn: WriteTurnStatus;
  /** The replicas that have diverged, each with a description. */
  alone: Readonly<Record<string, string>>;
  /** Fast Paxos: the number of slots whose votes are being counted. */
  counting: number;
}

export interface InternalLearnerGauges extends SavingGauges {
  /** True while the node keeps no replica. */
  isDormant: boolean;
}

export interface ReportedProposerGauges extends StatusGauges<'members' | 'membersVersion' | 'change'> {
  format: number;
  unknownQuorums: string;
}

export interface InternalProposerGauges {
  /** Describes the membership change in progress. */
  underWay: string;
  memberRoles: readonly { readonly node: string; readonly roles: readonly string[] }[];
}

export type AcceptorGauges = GaugeSet<ReportedAcceptorGauges & SwitchGauge>;
/** The status reports `executed` as a plain object. */
export type LeaderGauges = GaugeSet<
  ReportedLeaderGauges & InternalLeaderGauges & SwitchGauge & { executed: ReadonlyMap<string, { readonly applied: number }> }
>;
/** The status reports the result of `digests`. */
export type LearnerGauges = GaugeSet<ReportedLearnerGauges & InternalLearnerGauges & { digests: () => readonly Digest[] | undefined }>;
export type ProposerGauges = GaugeSet<ReportedProposerGauges & InternalProposerGauges & SwitchGauge>;

export type LogGauges = {
  readonly acceptor?: AcceptorGauges;
  readonly leader?: LeaderGauges;
  readonly learner?: LearnerGauges;
  readonly proposer?: ProposerGauges;
};

/** The gauges that the node itself looks for on the roles of any protocol. */
export type ObservedGauges = GaugeSet<
  NodeInternalGauges &
    SavingGauges &
    Pick<VoterGauges, 'lostData'> &
    Pick<InternalLeaderGauges, 'synod:transferBlockedReason'> &
    Pick<ReportedLeaderGauges, 'synod:formatSwitch'> &
    Pick<ReportedLearnerGauges, 'format' | 'isCopyingState'> &
    Pick<InternalProposerGauges, 'memberRoles'>
>;

export type ObservedRoles = Readonly<Record<string, ObservedGauges>>;
