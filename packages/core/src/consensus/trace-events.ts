import type { ActorContext } from '../actor/actor.js';
import type { TraceEvent } from '../actor/effect.js';
import { type Entry, EntryType } from '../replication/log/entry.js';
import type { ReplicaMetadata } from '../replication/replica.js';
import type { Ballot, Step } from './ballot.js';

/**
 * Trace events of the consensus roles, for human readers and for checkers. They correspond to the steps in the proofs of Paxos. A role
 * traces a step when it takes it, before its records are durable. All protocols with ballots and slots use these events, and add some of
 * their own. Events are built only if `context.tracing` is true.
 */
export type ConsensusEvent =
  | StandEvent
  | PreemptedEvent
  | LeadEvent
  | ProposeEvent
  | ChooseEvent
  | AskEvent
  | ReadEvent
  | ReadByLeaseEvent
  | ReadByQuorumEvent
  | RestEvent
  | SubstituteEvent
  | PromiseEvent
  | VoteEvent
  | TruncateEvent
  | GrantLeaseEvent
  | RecordEvent
  | ApplyEvent
  | SnapshotEvent
  | SnapshottedEvent
  | InstallEvent
  | RequestEvent
  | SendEvent
  | NeverEvent
  | EvictedEvent
  | IgnoreEvent;

// ── leader events ────────────────────────────────────────────────────────────────────────────────────────────────────

/** A leader settles `era` with the snapshot of the data directory `generation`, which is about to replace that of the member `of`. */
interface SubstituteEvent extends TraceEvent {
  readonly event: 'substitute';
  readonly era: number;
  readonly of: string;
  readonly generation: string;
}

/** A leader starts phase 1 of its own ballot, for all slots from `from` on. (Paxos Made Moderately Complex §2.2, "scout") */
export interface StandEvent extends TraceEvent {
  readonly event: 'stand';
  readonly ballot: Ballot;
  readonly from: number;
}

/** A leader's phase 1 of `ballot` failed, because an acceptor has promised `by`. (Paxos Made Moderately Complex §2.2, "preempted") */
export interface PreemptedEvent extends TraceEvent {
  readonly event: 'preempted';
  readonly ballot: Ballot;
  readonly by: Ballot;
}

/**
 * A phase-1 quorum has promised `ballot`. The leader proposes for the slots in [`from`, `end`): `adopted` of them get an entry that an
 * acceptor had voted for, and the `gaps` between them get no-ops. (Paxos Made Moderately Complex §2.2, "adopted"; Paxos Made Simple §3)
 */
export interface LeadEvent extends TraceEvent {
  readonly event: 'lead';
  readonly ballot: Ballot;
  readonly from: number;
  readonly end: number;
  readonly adopted: number;
  readonly gaps: number;
  /** The names of the acceptors that promised the ballot. Those that joined after bootstrap also carry their data directory id. */
  readonly by?: readonly string[];
  /** The acceptors whose votes the leader counts. */
  readonly acceptors?: readonly string[];
  /** The number of the latest configuration (era) whose membership change the leader knows to be complete. */
  readonly settled?: number;
}

/** A leader sends or resends phase 2a for consecutive slots. It knows that all slots below `commit` are chosen. (Paxos Made Simple §2.2) */
export interface ProposeEvent extends TraceEvent {
  readonly event: 'propose';
  readonly ballot: Step;
  readonly first: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

/** A role has received a phase-2 quorum of votes at `ballot` for each of these entries. (Paxos Made Moderately Complex §2.2, "decision") */
export interface ChooseEvent extends TraceEvent {
  readonly event: 'choose';
  readonly ballot: Step;
  readonly first: number;
  readonly entries: readonly Entry[];
}

/**
 * Trace event: a node starts to poll the acceptors so that pending reads are linearizable. A leader asks whether it still leads ('ask'), or
 * a proposer asks for their highest voted slots ('ask quorum'). `round` numbers these polls.
 */
export interface AskEvent extends TraceEvent {
  readonly event: 'ask' | 'ask quorum';
  readonly ballot?: Ballot;
  readonly round: number;
}

/**
 * Trace event: the acceptors in `by` confirmed that the leader still leads, so the reads that waited for poll number `round` are served
 * from a state that includes all slots below `index`. (Ongaro, §6.4)
 */
export interface ReadEvent extends TraceEvent {
  readonly event: 'read';
  readonly ballot: Ballot;
  readonly round: number;
  readonly by: readonly string[];
  readonly index: number;
}

/**
 * A leader that holds a lease at `ballot` serves reads without a confirmation round, from a state with all slots below `index`. (Gray and
 * Cheriton, Leases)
 */
export interface ReadByLeaseEvent extends TraceEvent {
  readonly event: 'read by lease';
  readonly ballot: Ballot;
  readonly index: number;
}

/**
 * Trace event for a read that bypasses the leader: the acceptors in `by` reported their highest voted slots, and a learner that has
 * executed all slots below `next` serves the reads of poll number `round`. `era` numbers the learner's membership configuration, and
 * `leader` is the ballot of the latest leader whose first own entry it has executed. (Charapko, Linearizable Quorum Reads in Paxos)
 */
export interface ReadByQuorumEvent extends TraceEvent {
  readonly event: 'read by quorum';
  readonly round: number;
  readonly by: readonly string[];
  readonly next: number;
  readonly era: number;
  readonly leader: Ballot | undefined;
}

/** An idle leader quiesces and stops sending heartbeats (`rest`), or resumes them (`wake`). */
export interface RestEvent extends TraceEvent {
  readonly event: 'rest' | 'wake';
  readonly ballot: Ballot;
}

// ── acceptor events ──────────────────────────────────────────────────────────────────────────────────────────────────

/** An acceptor promises not to vote at any ballot below `ballot`. (Paxos Made Simple §2.2, phase 1b) */
export interface PromiseEvent extends TraceEvent {
  readonly event: 'promise';
  readonly ballot: Ballot;
}

/** An acceptor votes at `ballot` for consecutive slots, which also promises the ballot. (Paxos Made Simple §2.2, phase 2b) */
export interface VoteEvent extends TraceEvent {
  readonly event: 'vote';
  readonly ballot: Step;
  readonly first: number;
  readonly entries: readonly Entry[];
}

/** An acceptor has discarded its votes for the slots below `below`. (Paxos Made Moderately Complex §4.2) */
export interface TruncateEvent extends TraceEvent {
  readonly event: 'truncate';
  readonly below: number;
  /**
   * The ballot of the leader that ordered this log truncation; the acceptor has promised that ballot. Undefined if no leader did, because a
   * new acceptor starts its log where the others have truncated theirs.
   */
  readonly ballot?: Ballot | undefined;
}

/**
 * An acceptor grants a lease to the leader of `ballot`: for some time, it promises no ballot of any other node. (Gray and Cheriton, Leases)
 */
export interface GrantLeaseEvent extends TraceEvent {
  readonly event: 'grantLease';
  readonly ballot: Ballot;
}

/**
 * An acceptor records the id of another node's data directory (its generation). From now on, no other data directory may vote under that
 * node's name.
 */
export interface RecordEvent extends TraceEvent {
  readonly event: 'record';
  readonly of: string;
  readonly generation: string;
}

// ── learner events ───────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * A learner executes a slot. (Paxos Made Moderately Complex §2.1, "perform") The batch has no effect if it is:
 * - `repeated`: already executed in an earlier slot;
 * - `late`: past its deadline, or ordered after a later leader took over;
 * - `refused`: for example, because its session no longer exists.
 */
export interface ApplyEvent extends TraceEvent {
  readonly event: 'apply';
  readonly slot: number;
  readonly entry: Entry;
  readonly repeated: boolean;
  readonly late?: boolean;
  readonly refused?: boolean;
}

/** A learner starts writing a snapshot of all slots below `next`. (Ongaro, Consensus: Bridging Theory and Practice, §5.1) */
export interface SnapshotEvent extends TraceEvent {
  readonly event: 'snapshot';
  readonly next: number;
}

/**
 * A snapshot of all slots below `next` is durable. It was either just written, or recovered at startup, in which case `state` is the
 * initial state of this incarnation.
 */
export interface SnapshottedEvent extends TraceEvent {
  readonly event: 'snapshotted';
  readonly next: number;
  readonly state?: ReplicaMetadata;
}

/** A learner replaces its state with another learner's snapshot of all slots below `next`. (Ongaro, §5.3) */
export interface InstallEvent extends TraceEvent {
  readonly event: 'install';
  readonly next: number;
  readonly state?: ReplicaMetadata;
}

// ── proposer events ──────────────────────────────────────────────────────────────────────────────────────────────────

/** A proposer batches its clients' commands, and resends the batch until the outcome is known. `seq` 0 opens a session. (Ongaro, §6.3) */
export interface RequestEvent extends TraceEvent {
  readonly event: 'request';
  readonly session: number;
  readonly seq: number;
  readonly payload: Uint8Array;
}

/**
 * Trace event: a proposer sends a batch of commands or, after `deadline` on its clock, asks for its outcome. If `ballot` and `until` are
 * set, only that ballot's leader may propose the batch, within its first `until` ms of leading. Otherwise the log's timestamps enforce the
 * deadline. Sampled traces omit this event. (`RULES.md` §4.6)
 */
export interface SendEvent extends TraceEvent {
  readonly event: 'send batch' | 'ask outcome';
  readonly session: number;
  readonly seq: number;
  readonly deadline: number;
  readonly ballot?: string | undefined;
  readonly until?: number | undefined;
}

/**
 * A proposer reports to a batch's callers that their commands were not executed and never will be, because the batch missed its deadline.
 */
export interface NeverEvent extends TraceEvent {
  readonly event: 'never happened';
  readonly session: number;
  readonly seq: number;
}

/** A proposer learns that its session was evicted. (Ongaro, §6.3) */
export interface EvictedEvent extends TraceEvent {
  readonly event: 'evicted';
  readonly session: number;
}

// ── events of any role ───────────────────────────────────────────────────────────────────────────────────────────────

/** A role ignores a message of the kind `message`. */
export interface IgnoreEvent extends TraceEvent {
  readonly event: 'ignore';
  readonly message: string;
  readonly reason: string;
}

/** True if tracing is on and the sampler selects `number`, such as a slot. Used for per-command events. */
export const tracesAt = ({ tracing, samples }: Pick<ActorContext, 'tracing' | 'samples'>, number: number): boolean =>
  tracing && (samples === undefined || samples(number));

/**
 * Returns true if an event about these log entries, from slot `first` on, should be traced. Command batches are traced only for a sample of
 * slots; other entries are rare, so they are always traced while tracing is on.
 */
export const tracesEntries = (context: Pick<ActorContext, 'tracing' | 'samples'>, first: number, entries: readonly Entry[]): boolean =>
  tracesAt(context, first) || (context.tracing && entries.some(({ type }) => type !== EntryType.Batch));
