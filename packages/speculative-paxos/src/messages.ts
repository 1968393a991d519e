import type {
  AdmissionMessage,
  AskAgain,
  CallOutcome,
  CallSettled,
  CallTooLate,
  DigestMessage,
  FlushCalls,
  NextStatePart,
  StatePart,
  SubmitCall,
  SupportedFormat,
} from '@synod/core/consensus';
import type { Hash } from './acceptor/history.js';
import type { Order, Report } from './acceptor/pick.js';
import type { Command } from './command.js';

// ── from proposers to acceptors ────────────────────────────────────────────────────────────────────────────────────────

/** Pass it on to all acceptors. */
export interface Request {
  readonly kind: 'request';
  readonly command: Command;
}
/**
 * What the network delivers, so that most often all have it in one order: sent to all at once through a broker, or passed on by one acceptor.
 */
export interface Deliver {
  readonly kind: 'deliver';
  readonly command: Command;
}
/** From a proposer whose life begins, and again in time: how long is the log, and what does your clock show? */
export interface Hello {
  readonly kind: 'hello';
}

/** To all at once: who hears that? */
export interface Probe {
  readonly kind: 'probe';
  readonly number: number;
}

// ── from acceptors to proposers ────────────────────────────────────────────────────────────────────────────────────────

/** Just before `greeted`: the clock of the sender, ms since 1970. */
export interface TimeIs {
  readonly kind: 'timeIs';
  readonly time: number;
}
/** `chosen`: so long the log is at least. */
export interface Greeted {
  readonly kind: 'greeted';
  readonly view: number;
  readonly chosen: number;
}
/**
 * The command was executed in `slot` of a log with this hash, which is chosen if enough acceptors say the same: `needs` tells how many. One is
 * enough if it is known to be chosen.
 */
export interface Executed {
  readonly kind: 'executed';
  readonly life: number;
  readonly number: number;
  readonly view: number;
  readonly slot: number;
  readonly hash: Hash;
  readonly needs: (typeof NEEDS)[number];
  readonly outcomes: readonly CallOutcome[];
}
/** The sender hears what is sent to all at once, such as the probe with this number. */
export interface Heard {
  readonly kind: 'heard';
  readonly number: number;
}
export const NEEDS = ['fast quorum', 'majority', 'nobody else'] as const;

// ── between acceptors ──────────────────────────────────────────────────────────────────────────────────────────────────

/** From the leader of a view: how long its log is, and how much of that is chosen. */
export interface Sync {
  readonly kind: 'sync';
  readonly view: number;
  readonly length: number;
  readonly chosen: number;
  readonly hash: Hash;
}
/** The hash of the first `length` commands. */
export interface Synced {
  readonly kind: 'synced';
  readonly view: number;
  readonly length: number;
  readonly hash: Hash;
}
/** A higher view was promised. */
export interface Outdated {
  readonly kind: 'outdated';
  readonly promised: number;
}
/** The sender lacks what follows its first `chosen` commands. `view`: in which it is. */
export interface Lack {
  readonly kind: 'lack';
  readonly view: number;
  readonly chosen: number;
}
/** All of these are chosen, from slot `first` on. `before`: the hash of the log before them. */
export interface Facts {
  readonly kind: 'facts';
  readonly first: number;
  readonly before: Hash;
  readonly commands: readonly Command[];
}
/** The log of the leader of `view` from slot `first` on. */
export interface Enter extends Omit<Facts, 'kind'> {
  readonly kind: 'enter';
  readonly view: number;
  readonly order: Order;
  readonly began: number;
}
/** The leader of the view orders this next. */
export interface Follow {
  readonly kind: 'follow';
  readonly view: number;
  readonly slot: number;
  readonly before: Hash;
  readonly command: Command;
}
/** Promise this view, and report the log from slot `first` on: all before it is chosen. */
export interface Begin {
  readonly kind: 'begin';
  readonly view: number;
  readonly first: number;
}
export interface Reported extends Report {
  readonly kind: 'reported';
  readonly view: number;
}
/** The sender has forgotten what follows `first`: who is so far behind cannot lead. */
export interface TooFar {
  readonly kind: 'tooFar';
  readonly view: number;
}

// ── within a role, and between proposer and client ─────────────────────────────────────────────────────────────────────

interface Only<Kind extends string> {
  readonly kind: Kind;
}

export type ProposerMessage = SubmitCall | AskAgain | TimeIs | Greeted | Executed | Heard | FlushCalls | CallTooLate | Only<'look'>;
export type AcceptorMessage =
  | AdmissionMessage
  | Request
  | Deliver
  | Hello
  | Probe
  | Sync
  | Synced
  | Outdated
  | Lack
  | Facts
  | Enter
  | Follow
  | Begin
  | Reported
  | TooFar
  | StatePart
  | NextStatePart
  | SupportedFormat
  | DigestMessage
  | Only<'checkpointed'>
  | Only<'saveState'>
  | Only<'saveNow'>
  | Only<'watch'>
  | Only<'tell'>;
export type SpeculativeMessage = ProposerMessage | AcceptorMessage | CallSettled;
