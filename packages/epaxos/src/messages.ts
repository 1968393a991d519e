import type {
  AdmissionMessage,
  AskAgain,
  Call,
  CallOutcome,
  CallSettled,
  CallTooLate,
  DigestMessage,
  FlushCalls,
  Look as LookCall,
  NextStatePart,
  StatePart,
  SubmitCall,
  SupportedFormat,
} from '@synod/core/consensus';
import type { Command } from './command.js';
import type { Prefixes } from './instances.js';

/** What an acceptor has last said of an instance. */
export const STATUSES = ['unknown', 'pre-accepted', 'accepted', 'committed'] as const;
export type Status = (typeof STATUSES)[number];

/** A command for an instance, at a ballot of it, and what it waits for. */
interface Proposal {
  readonly instance: number;
  readonly ballot: number;
  readonly command: Command;
  readonly dependencies: Prefixes;
}

// ── from leaders to acceptors ──────────────────────────────────────────────────────────────────────────────────────────

/** Which others interfere with it? */
export interface PreAccept extends Proposal {
  readonly kind: 'preAccept';
}
export interface Accept extends Proposal {
  readonly kind: 'accept';
}
/** It is decided. */
export interface Commit extends Omit<Proposal, 'ballot'> {
  readonly kind: 'commit';
}
export interface Prepare {
  readonly kind: 'prepare';
  readonly instance: number;
  readonly ballot: number;
}
/** Which instances have touched these classes? Names the first call of the reads that want to know. */
export interface Survey {
  readonly kind: 'survey';
  readonly life: number;
  readonly call: number;
  readonly classes: readonly number[];
}
/** A command of this node: it is to have the next instance. */
export interface Lead {
  readonly kind: 'lead';
  readonly command: Command;
}
/** Enough others have added nothing. */
export interface CommitFast {
  readonly kind: 'commitFast';
  readonly instance: number;
}
/** Somebody has promised a higher ballot. */
export interface Outbid {
  readonly kind: 'outbid';
  readonly instance: number;
  readonly promised: number;
}

// ── between acceptors ──────────────────────────────────────────────────────────────────────────────────────────────────

/** How far the sender knows decisions, and how far they are in a durable snapshot of it. */
export interface Progress {
  readonly kind: 'progress';
  readonly committed: Prefixes;
  readonly saved: Prefixes;
}
/** From the learner of this node, which was given this state of another: what is decided beyond it? */
export interface Recall {
  readonly kind: 'recall';
  readonly state: readonly Uint8Array[];
  readonly executed: Prefixes;
}
/** There are more decisions than these. */
export interface More {
  readonly kind: 'more';
}

// ── to leaders ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/** `unchanged`: at the owner's ballot, the acceptor knows of nothing that interferes and that the owner had left out. */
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
/** `voted`: the ballot of the last vote, which a promise leaves as it is; of this vote is the rest. */
export interface Promised extends Proposal {
  readonly kind: 'promised';
  readonly voted: number;
  readonly status: Status;
  readonly unchanged: boolean;
}
export interface Refused {
  readonly kind: 'refused';
  readonly instance: number;
  readonly promised: number;
}
/** These, and what they depend on. */
export interface Surveyed {
  readonly kind: 'surveyed';
  readonly life: number;
  readonly call: number;
  readonly dependencies: Prefixes;
}
/** The command has this instance, and that is durable. */
export interface Led extends Omit<Proposal, 'ballot'> {
  readonly kind: 'led';
}
/** This node may not vote, so the command has no instance. */
export interface NotLed {
  readonly kind: 'notLed';
  readonly command: Command;
}
/** The instance has waited for long: its leader is to finish it, at this ballot. */
export interface Recover {
  readonly kind: 'recover';
  readonly instance: number;
  readonly ballot: number;
}
/** Somebody has decided it; as a no-op, if whoever saw to it had not heard of its command. */
export interface Decided {
  readonly kind: 'decided';
  readonly instance: number;
  readonly isNoOp: boolean;
}
/** An instance of this node is executed. */
export interface Executed {
  readonly kind: 'executed';
  readonly instance: number;
  readonly command: Command;
  readonly outcomes: readonly CallOutcome[];
}
/** What came of reads. */
export interface Answered {
  readonly kind: 'answered';
  readonly command: Command;
  readonly outcomes: readonly CallOutcome[];
}
/** The learner has taken over the state of another, in which all these are executed: what came of them is not known. */
export interface Skipped {
  readonly kind: 'skipped';
  readonly executed: Prefixes;
  /** Instances that are executed besides. */
  readonly beyond: readonly number[];
}

// ── between leaders: of a node that may not vote, or is no member, and its host, which leads its commands ──────────────

export interface Greet {
  readonly kind: 'greet';
}
/** What the clock of the host shows now, in ms. Each life has another clock. */
export interface ClockIs {
  readonly kind: 'clockIs';
  readonly life: number;
  readonly clock: number;
}
/** `guest`: by which this life of the host knows the guest. */
export interface Greeted {
  readonly kind: 'greeted';
  readonly life: number;
  readonly guest: number;
}
/** Lead this for me. `floor`: the guest knows the outcome of all calls below it. */
export interface Carry {
  readonly kind: 'carry';
  readonly life: number;
  readonly guest: number;
  readonly floor: number;
  readonly command: Command;
  /** By the clock of the host, when its callers have given up; undefined if the host has never told its clock. */
  readonly until?: number | undefined;
}
export interface Carried {
  readonly kind: 'carried';
  readonly life: number;
  readonly guest: number;
  readonly call: number;
  readonly outcomes: readonly CallOutcome[];
}
/** `isLost`: the host does not know whether it led the command in an earlier life. Otherwise it did not, and will not. */
export interface NotCarried {
  readonly kind: 'notCarried';
  readonly life: number;
  readonly guest: number;
  readonly call: number;
  readonly isLost: boolean;
}

// ── to learners ────────────────────────────────────────────────────────────────────────────────────────────────────────

export interface Learn extends Omit<Proposal, 'ballot'> {
  readonly kind: 'learn';
}

/** To the acceptor, which sees to it that all of these are decided, and from there to the learner, which answers once they are executed. */
export interface Read {
  readonly kind: 'read';
  readonly command: Command;
  readonly dependencies: Prefixes;
}

// ── between learners: who is so far behind that the others have forgotten what it misses takes over their state ────────

/** What this node knows to be decided beyond the state of another, by instance. */
export interface Recalled {
  readonly kind: 'recalled';
  readonly state: readonly Uint8Array[];
  readonly decisions: ReadonlyMap<number, Omit<Learn, 'kind' | 'instance'>>;
}

/** This node is behind. */
export interface Help {
  readonly kind: 'help';
  readonly node: string;
}

// ── within a role, and to the client ───────────────────────────────────────────────────────────────────────────────────

export interface Timer {
  readonly kind: 'resend' | 'watch' | 'tell';
}
export interface Checkpointed {
  readonly kind: 'checkpointed';
}
/** The learner's snapshot of these is durable. */
export interface Saved {
  readonly kind: 'saved';
  readonly executed: Prefixes;
}

type Only<Kind extends Timer['kind']> = { readonly kind: Kind };

/** A call that knows the classes of the keys that it touches. */
export type KeyedCall = Call<readonly number[]>;
export type Submit = SubmitCall<readonly number[]>;
export type Again = AskAgain<readonly number[]>;
export type Look = LookCall<readonly number[]>;
export type Settled = CallSettled<readonly number[]>;

export type AcceptorMessage =
  | AdmissionMessage
  | PreAccept
  | Accept
  | Commit
  | Prepare
  | Progress
  | More
  | Lead
  | Survey
  | Read
  | Recall
  | CommitFast
  | Outbid
  | Saved
  | Checkpointed
  | SupportedFormat
  | { readonly kind: 'upgraded' }
  | Only<'watch'>
  | Only<'tell'>;
export type LeaderMessage =
  | PreAccepted
  | Accepted
  | Promised
  | Refused
  | Surveyed
  | Led
  | NotLed
  | Recover
  | Decided
  | Executed
  | Answered
  | Skipped
  | Submit
  | Again
  | CallTooLate
  | Look
  | Greet
  | ClockIs
  | Greeted
  | Carry
  | Carried
  | NotCarried
  | FlushCalls
  | Only<'resend'>;
export type LearnerMessage =
  | Learn
  | Read
  | Look
  | Recalled
  | Help
  | StatePart
  | NextStatePart
  | Checkpointed
  | DigestMessage
  | { readonly kind: 'saveState' };
export type EPaxosMessage = AcceptorMessage | LeaderMessage | LearnerMessage | Settled;
