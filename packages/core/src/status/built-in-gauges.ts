/** The gauges that several protocols share, and those of single-decree Paxos and of registers. (`DESIGN.md`, "Gauges and status") */

import type { Closed, Optional } from './field-types.js';
import type { GroupStatus } from './group-status.js';
import type { RoleGauges } from './role-gauges.js';

/** The closed type of a role's gauges: the common ones, and `Own`. All are absent until the role has started. */
export type GaugeSet<Own> = Closed<RoleGauges> & Optional<Own>;

/** The gauges that become the fields of `GroupStatus` with the same names. */
export type StatusGauges<Names extends keyof Closed<GroupStatus>> = { -readonly [Name in Names]: GroupStatus[Name] };

/** The gauges that the node reads, and keeps out of the status of every protocol. */
export interface NodeInternalGauges {
  /** True while the role may belong to a new group, and has seen no formed acceptor. */
  unformed: boolean;
  /** True if this acceptor or another one has formed, or the members have changed. */
  isGroupFormed: boolean;
  /** The nodes that have enrolled with an acceptor that has not formed yet. */
  registeredNodes: readonly string[];
  /** Describes the role's worker thread while it is blocked. The main thread sets it. */
  stalled: string;
}

/** The internal gauges of a role with `RoleDefinition.savesState`. */
export interface SavingGauges {
  saving: boolean;
  saveProgress: number;
}

/** The gauges of an acceptor's admission as a voter. */
export interface VoterGauges extends StatusGauges<'isBecomingVoter' | 'lostData' | 'noVote' | 'noVoteDiagnosis'> {
  formed: boolean;
  /** True if the acceptor may vote. Readiness and automatic joining depend on it. */
  admitted: boolean;
  /** True once every acceptor has recorded this node's data directory and epoch. Readiness depends on it. */
  onRecord: boolean;
  epoch: number;
  /** The nodes whose data this acceptor has rejected. */
  refuses: Readonly<Record<string, 'old data' | 'other data'>>;
}

export type EnrolmentGauges = GaugeSet<VoterGauges & NodeInternalGauges>;
export type StateTransferGauges = GaugeSet<StatusGauges<'catchingUp' | 'isCopyingState'>>;

export type SynodAcceptorGauges = GaugeSet<{ promised: string; voted: string }>;
export type SynodProposerGauges = GaugeSet<{ phase: string; asking: number }>;
export type SynodLearnerGauges = GaugeSet<StatusGauges<'members'> & { callers: number }>;

export type RegisterAcceptorGauges = GaugeSet<{ keys: number; retainedBytes: number }>;
export type RegisterProposerGauges = GaugeSet<{ ready: boolean; waiting: number; cachedKeys: number; deleting: number; age: number }>;
export type RegisterCallerGauges = GaugeSet<StatusGauges<'members'>>;
