import type {
  AdmissionMessage,
  CallOutcome,
  CallSettled,
  CallTooLate,
  FlushCalls,
  NextStatePart,
  RetryCall,
  StatePart,
  SubmitCall,
} from '@synod/core/consensus';
import type { DigestMessage, SupportedFormat } from '@synod/core/internal';
import type { Hash } from './acceptor/hash-chained-log.js';
import type { Order, Report } from './acceptor/log-merge.js';
import type { Command } from './command.js';

// ── from proposers to acceptors ────────────────────────────────────────────────────────────────────────────────────────

/** Asks an acceptor to relay a command to all acceptors. */
export interface RelayRequest {
  readonly kind: 'request';
  readonly command: Command;
}
/**
 * Delivers a command to an acceptor. It is broadcast through a broker or relayed by one acceptor, so that all usually receive commands in
 * the same order.
 */
export interface DeliverCommand {
  readonly kind: 'deliver';
  readonly command: Command;
}
/** Asks an acceptor for the length of its log and its clock. A proposer sends it when it starts, and periodically afterwards. */
export interface ProposerHello {
  readonly kind: 'hello';
}

/** A broadcast that tests which acceptors receive broadcasts. */
export interface BroadcastProbeRequest {
  readonly kind: 'probe';
  readonly number: number;
}

// ── from acceptors to proposers ────────────────────────────────────────────────────────────────────────────────────────

/**
 * An acceptor's wall clock time, in ms since 1970, from which proposers derive the timestamps of commands. Sent just before `HelloReply`.
 */
export interface ClockReading {
  readonly kind: 'timeIs';
  readonly time: number;
}
/**
 * An acceptor's reply to a proposer's `hello`: its view, and the number of commands that it knows to be chosen, which is a lower bound on
 * the log's length.
 */
export interface HelloReply {
  readonly kind: 'greeted';
  readonly view: number;
  readonly chosen: number;
}
/**
 * Reports that a command was executed in `slot` of a log with this hash. That log is chosen once the quorum named by `needs` has sent
 * matching replies. One reply is enough if the log is known to be chosen.
 */
export interface Executed {
  readonly kind: 'executed';
  readonly incarnation: number;
  readonly number: number;
  readonly view: number;
  readonly slot: number;
  readonly hash: Hash;
  readonly needs: (typeof REPLY_QUORUMS)[number];
  readonly outcomes: readonly CallOutcome[];
}
/** The reply to the probe with this number: the sender receives broadcasts. */
export interface BroadcastProbeReply {
  readonly kind: 'heard';
  readonly number: number;
}
/**
 * How many matching replies an `Executed` message can require before the proposer may use its outcome. `nobody else` means that this one
 * reply is enough.
 */
export const REPLY_QUORUMS = ['fast quorum', 'majority', 'nobody else'] as const;

// ── between acceptors ──────────────────────────────────────────────────────────────────────────────────────────────────

/** The leader's periodic poll, with the length of its log and of its chosen prefix. */
export interface LogSyncPoll {
  readonly kind: 'sync';
  readonly view: number;
  readonly length: number;
  readonly chosen: number;
  readonly hash: Hash;
}
/**
 * An acceptor's reply to the leader's periodic poll (`sync`): the hash of its first `length` commands, for comparison with the leader's
 * log.
 */
export interface LogSyncReply {
  readonly kind: 'synced';
  readonly view: number;
  readonly length: number;
  readonly hash: Hash;
}
/** Rejects a message because the sender has promised a higher view. */
export interface StaleViewRejection {
  readonly kind: 'outdated';
  readonly promised: number;
}
/** A catch-up request: the sender lacks the commands after its first `chosen`. `view` is the sender's view. */
export interface CatchUpRequest {
  readonly kind: 'lack';
  readonly view: number;
  readonly chosen: number;
}
/** A catch-up reply: chosen commands from slot `first` on. `before` is the hash of the log before them. */
export interface CatchUpResponse {
  readonly kind: 'facts';
  readonly first: number;
  readonly before: Hash;
  readonly commands: readonly Command[];
}
/** Sent by the leader of `view` to bring an acceptor into that view or up to date. It carries the leader's log from slot `first` on. */
export interface StartView extends Omit<CatchUpResponse, 'kind'> {
  readonly kind: 'enter';
  readonly view: number;
  readonly order: Order;
  readonly began: number;
}
/**
 * Sent by the leader to have an acceptor execute this command next. Used in views in which the leader, and not the network, orders the
 * commands.
 */
export interface OrderedCommand {
  readonly kind: 'follow';
  readonly view: number;
  readonly slot: number;
  readonly before: Hash;
  readonly command: Command;
}
/**
 * Starts a view change (phase 1a): asks an acceptor to promise this view and report its log from slot `first` on. All earlier slots are
 * chosen.
 */
export interface StartViewChange {
  readonly kind: 'begin';
  readonly view: number;
  readonly first: number;
}
/** The reply to `StartViewChange` (phase 1b): a promise, with the sender's log. */
export interface ViewChangeReply extends Report {
  readonly kind: 'reported';
  readonly view: number;
}
/**
 * Rejects a `StartViewChange`, because the sender has already truncated slots that the candidate asked for. A candidate that lags this far
 * cannot lead.
 */
export interface LogTruncated {
  readonly kind: 'tooFar';
  readonly view: number;
}

// ── within a role, and between proposer and client ─────────────────────────────────────────────────────────────────────

interface KindOnly<Kind extends string> {
  readonly kind: Kind;
}

export type ProposerMessage =
  SubmitCall | RetryCall | ClockReading | HelloReply | Executed | BroadcastProbeReply | FlushCalls | CallTooLate | KindOnly<'look'>;
export type AcceptorMessage =
  | AdmissionMessage
  | RelayRequest
  | DeliverCommand
  | ProposerHello
  | BroadcastProbeRequest
  | LogSyncPoll
  | LogSyncReply
  | StaleViewRejection
  | CatchUpRequest
  | CatchUpResponse
  | StartView
  | OrderedCommand
  | StartViewChange
  | ViewChangeReply
  | LogTruncated
  | StatePart
  | NextStatePart
  | SupportedFormat
  | DigestMessage
  | KindOnly<'checkpointed'>
  | KindOnly<'synod:nodeStopping'>
  | KindOnly<'saveNow'>
  | KindOnly<'watch'>
  | KindOnly<'tell'>;
export type SpeculativeMessage = ProposerMessage | AcceptorMessage | CallSettled;
