import type { TraceEvent } from '../../actor/effect.js';
import type { Ballot } from '../ballot.js';
import type { IgnoreEvent } from '../trace-events.js';
import type { ProposerFencingCounter } from './messages.js';

/** The trace events of the register roles: the steps of `consensus/trace-events.ts`, for keys instead of slots. States are encoded. */
export type RegisterEvent = PromiseEvent | VoteEvent | EraseEvent | EndEvent | ProposeEvent | ChooseEvent | FenceEvent | IgnoreEvent;

interface KeyEvent extends TraceEvent {
  readonly key: string;
  readonly ballot: Ballot;
}

/** An acceptor promises to vote for no lower ballot. */
export interface PromiseEvent extends KeyEvent {
  readonly event: 'promise';
}

/** An acceptor votes, and also promises `next` if that is set. */
export interface VoteEvent extends KeyEvent {
  readonly event: 'vote';
  readonly next: Ballot;
  readonly state: Uint8Array;
}

/**
 * An acceptor garbage-collects a key that held the tombstone of `ballot`. `ages` are the min fencing counters that proposers' messages must
 * carry from now on.
 */
export interface EraseEvent extends KeyEvent {
  readonly event: 'erase';
  readonly ages: readonly ProposerFencingCounter[];
}

/** An acceptor stops responding to the ballots of all terms (reconfiguration phases) before `term`, for all keys. */
export interface EndEvent extends TraceEvent {
  readonly event: 'end';
  readonly term: number;
}

/**
 * Trace event: a proposer starts phase 2 for a key. `by` lists the acceptors that promised (with their data directory ids if they joined
 * later), and `from` is the state version that phase 1 found. `next`, if set, is a ballot that voters also promise. `term` numbers the
 * proposer's reconfiguration phase.
 */
export interface ProposeEvent extends KeyEvent {
  readonly event: 'propose';
  readonly by: readonly string[];
  readonly next: Ballot;
  readonly from: number;
  readonly state: Uint8Array;
  readonly term?: number | undefined;
}

/** A proposer has received the votes of a phase-2 quorum. */
export interface ChooseEvent extends KeyEvent {
  readonly event: 'choose';
  readonly state: Uint8Array;
}

/**
 * Trace event: a proposer drops its cached state for a key that was deleted at `ballot`, and uses only higher rounds from now on. `age` is
 * its new count of such deletions, by which acceptors reject its earlier messages.
 */
export interface FenceEvent extends KeyEvent {
  readonly event: 'fence';
  readonly age: number;
}
