import type {
  AdmissionMessage,
  Call,
  CallOutcome,
  CallSettled,
  CallTooLate,
  CheckpointDurable,
  FlushCalls,
  LocalRead as LookCall,
  NextStatePart,
  RetryCall as RetryAnyCall,
  StatePart,
  SubmitCall,
} from '@synod/core/consensus';
import type { DigestMessage, SupportedFormat } from '@synod/core/internal';
import type { Command } from './command.js';
import type { Prefixes } from './instance-numbering.js';

export const STATUSES = ['unknown', 'pre-accepted', 'accepted', 'committed'] as const;
export type Status = (typeof STATUSES)[number];

/** A command and its dependencies, proposed for an instance at a ballot. */
interface Proposal {
  readonly instance: number;
  readonly ballot: number;
  readonly command: Command;
  readonly dependencies: Prefixes;
}

// ── from leaders to acceptors ──────────────────────────────────────────────────────────────────────────────────────────

/** Proposes a command, and asks the acceptor which other instances interfere with it. */
export interface PreAccept extends Proposal {
  readonly kind: 'preAccept';
}
export interface Accept extends Proposal {
  readonly kind: 'accept';
}
/** Announces the decision for an instance. */
export interface Commit extends Omit<Proposal, 'ballot'> {
  readonly kind: 'commit';
}
export interface Prepare {
  readonly kind: 'prepare';
  readonly instance: number;
  readonly ballot: number;
}
/**
 * Asks an acceptor which instances have touched the given key classes (hash buckets of keys), so that a read can wait for them. `call` is
 * the number of the first call in the batch of reads.
 */
export interface DependencyQuery {
  readonly kind: 'survey';
  readonly incarnation: number;
  readonly call: number;
  readonly classes: readonly number[];
}
/** Asks this node's acceptor to assign its next instance to a command. */
export interface AssignInstance {
  readonly kind: 'lead';
  readonly command: Command;
}
/** Asks this node's acceptor to commit on the fast path, because a fast quorum added no dependencies. */
export interface CommitFast {
  readonly kind: 'commitFast';
  readonly instance: number;
}
/**
 * Notifies this node's acceptor that the leader's proposal was rejected, because some acceptor has promised a higher ballot for the
 * instance.
 */
export interface ProposalOutbid {
  readonly kind: 'outbid';
  readonly instance: number;
  readonly promised: number;
}

// ── between acceptors ──────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * Gossip between acceptors. For each member, it gives how many of its first instances the sender knows to be decided (`committed`), and how
 * many the sender's durable snapshot covers (`saved`).
 */
export interface ProgressGossip {
  readonly kind: 'progress';
  readonly committed: Prefixes;
  readonly saved: Prefixes;
}
/**
 * Asks this node's acceptor for the decisions that a snapshot received from a peer does not cover. The learner needs them to install that
 * snapshot without losing commands that it has executed.
 */
export interface DecisionsAfterSnapshotRequest {
  readonly kind: 'recall';
  readonly state: readonly Uint8Array[];
  readonly executed: Prefixes;
}
/** Indicates that the sender has more decisions than fit into its catch-up response. */
export interface MoreDecisions {
  readonly kind: 'more';
}

// ── to leaders ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * The reply to `PreAccept`. `unchanged` is true if this is the instance's first ballot and the acceptor had no dependencies to add, so that
 * the vote counts toward the fast path.
 */
export interface PreAccepted {
  readonly kind: 'preAccepted';
  readonly instance: number;
  readonly ballot: number;
  readonly dependencies: Prefixes;
  readonly unchanged: boolean;
}
export interface Accepted {
  readonly kind: 'accepted';
  readonly instance: number;
  readonly ballot: number;
}
/**
 * An acceptor's promise, in reply to a recovering leader's `Prepare`. It reports the acceptor's last vote in the instance: its ballot
 * (`voted`, not the promised ballot), command, dependencies and status.
 */
export interface Promised extends Proposal {
  readonly kind: 'promised';
  readonly voted: number;
  readonly status: Status;
  readonly unchanged: boolean;
}
export interface BallotRefused {
  readonly kind: 'refused';
  readonly instance: number;
  readonly promised: number;
}
/**
 * The reply to `DependencyQuery`: the instances that touched the keys of a read, and their dependencies. The read waits until they are
 * executed.
 */
export interface DependencyReply {
  readonly kind: 'surveyed';
  readonly incarnation: number;
  readonly call: number;
  readonly dependencies: Prefixes;
}
/** The reply to `AssignInstance`: the command has this instance, and the assignment is durable. */
export interface InstanceAssigned extends Omit<Proposal, 'ballot'> {
  readonly kind: 'led';
}
/** The reply to `AssignInstance` if this node may not vote. The command has no instance. */
export interface AssignRefused {
  readonly kind: 'notLed';
  readonly command: Command;
}
/** Asks this node's leader to recover a stalled instance at this ballot. */
export interface Recover {
  readonly kind: 'recover';
  readonly instance: number;
  readonly ballot: number;
}
/**
 * Notifies the leader that an instance is decided. `isNoOp` is true if it was decided as a no-op, because the node that recovered it found
 * no command.
 */
export interface Decided {
  readonly kind: 'decided';
  readonly instance: number;
  readonly isNoOp: boolean;
}
/** Notifies the leader that one of this node's instances was executed. */
export interface Executed {
  readonly kind: 'executed';
  readonly instance: number;
  readonly command: Command;
  readonly outcomes: readonly CallOutcome[];
}
export interface ReadResults {
  readonly kind: 'answered';
  readonly command: Command;
  readonly outcomes: readonly CallOutcome[];
}
/**
 * Notifies the leader that the learner has installed a peer's snapshot. The instances that it covers were executed, with unknown outcomes.
 */
export interface SnapshotInstalled {
  readonly kind: 'skipped';
  readonly executed: Prefixes;
  /** Further instances that the snapshot covers: those executed out of order, which the per-member counts in `executed` do not include. */
  readonly beyond: readonly number[];
}

// ── between leaders: a forwarder, which may not vote or is not a member, and the host that leads its commands ──────────────

export interface ForwardHello {
  readonly kind: 'greet';
}
/**
 * The current clock reading, in ms, of a member that accepts forwarded commands. The forwarding node uses it to express deadlines on that
 * clock, which differs after each restart.
 */
export interface ClockReading {
  readonly kind: 'clockIs';
  readonly incarnation: number;
  readonly clock: number;
}
/**
 * The reply to `ForwardHello`: the member is ready to accept forwarded commands. `forwarderId` is the number by which it identifies the
 * forwarding node until it restarts.
 */
export interface ForwardHelloReply {
  readonly kind: 'greeted';
  readonly incarnation: number;
  readonly forwarderId: number;
}
/**
 * Asks a member to propose a command on behalf of the sender, which may not vote or is not a member. The sender knows the outcomes of all
 * calls below `floor`, so the member may discard them.
 */
export interface ForwardCommand {
  readonly kind: 'carry';
  readonly incarnation: number;
  readonly forwarderId: number;
  readonly floor: number;
  readonly command: Command;
  /**
   * When the forwarded command's callers stop waiting, in ms on the receiver's clock. Undefined if the receiver has never reported its
   * clock.
   */
  readonly until?: number | undefined;
}
export interface ForwardResult {
  readonly kind: 'carried';
  readonly incarnation: number;
  readonly forwarderId: number;
  readonly call: number;
  readonly outcomes: readonly CallOutcome[];
}
/**
 * A member's refusal of a forwarded command (`ForwardCommand`). With `isLost`, it does not know whether it proposed the command earlier,
 * such as before a restart. Otherwise it has not proposed the command, and never will.
 */
export interface ForwardRefused {
  readonly kind: 'notCarried';
  readonly incarnation: number;
  readonly forwarderId: number;
  readonly call: number;
  readonly isLost: boolean;
}

// ── to learners ────────────────────────────────────────────────────────────────────────────────────────────────────────

export interface LearnDecision extends Omit<Proposal, 'ballot'> {
  readonly kind: 'learn';
}

/**
 * A read with its dependencies. It goes first to the acceptor, which ensures that they get decided, and then to the learner, which answers
 * once they are executed.
 */
export interface ReadWithDependencies {
  readonly kind: 'read';
  readonly command: Command;
  readonly dependencies: Prefixes;
}

// ── between learners: snapshot transfer to a node that lacks instances that its peers have discarded ───────────────────

/** The reply to `DecisionsAfterSnapshotRequest`: the decisions that this node knows beyond a peer's snapshot, by instance. */
export interface DecisionsAfterSnapshotResponse {
  readonly kind: 'recalled';
  readonly state: readonly Uint8Array[];
  readonly decisions: ReadonlyMap<number, Omit<LearnDecision, 'kind' | 'instance'>>;
}

/** Asks the learner to send a snapshot to the lagging `node`. */
export interface SendSnapshot {
  readonly kind: 'help';
  readonly node: string;
}

// ── within a role, and to the client ───────────────────────────────────────────────────────────────────────────────────

/**
 * Notifies the acceptor that the learner's snapshot is durable, which may allow log compaction. `executed` gives the instances that it
 * covers, as one count per member.
 */
export interface SnapshotSaved {
  readonly kind: 'saved';
  readonly executed: Prefixes;
}

/** A client call together with the keys that it touches, hashed into buckets (key classes). */
export type KeyedCall = Call<readonly number[]>;
export type Submit = SubmitCall<readonly number[]>;
export type RetryCall = RetryAnyCall<readonly number[]>;
export type LocalRead = LookCall<readonly number[]>;
export type Settled = CallSettled<readonly number[]>;

export type AcceptorMessage =
  | AdmissionMessage
  | PreAccept
  | Accept
  | Commit
  | Prepare
  | ProgressGossip
  | MoreDecisions
  | AssignInstance
  | DependencyQuery
  | ReadWithDependencies
  | DecisionsAfterSnapshotRequest
  | CommitFast
  | ProposalOutbid
  | SnapshotSaved
  | CheckpointDurable
  | SupportedFormat
  | { readonly kind: 'upgraded'; readonly format: number }
  | { readonly kind: 'watch' }
  | { readonly kind: 'tell' };
export type LeaderMessage =
  | PreAccepted
  | Accepted
  | Promised
  | BallotRefused
  | DependencyReply
  | InstanceAssigned
  | AssignRefused
  | Recover
  | Decided
  | Executed
  | ReadResults
  | SnapshotInstalled
  | Submit
  | RetryCall
  | CallTooLate
  | LocalRead
  | ForwardHello
  | ClockReading
  | ForwardHelloReply
  | ForwardCommand
  | ForwardResult
  | ForwardRefused
  | FlushCalls
  | { readonly kind: 'resend' };
export type LearnerMessage =
  | LearnDecision
  | ReadWithDependencies
  | LocalRead
  | DecisionsAfterSnapshotResponse
  | SendSnapshot
  | StatePart
  | NextStatePart
  | CheckpointDurable
  | DigestMessage
  | { readonly kind: 'synod:nodeStopping' };
export type EPaxosMessage = AcceptorMessage | LeaderMessage | LearnerMessage | Settled;
