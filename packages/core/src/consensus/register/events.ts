import type { TraceEvent } from '../../actor/effect.js';
import type { Ballot } from '../ballot.js';
import type { IgnoreEvent } from '../trace-events.js';
import type { ProposerAge } from './messages.js';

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

/** An acceptor erases a key that held the tombstone of `ballot`. `ages` are the min ages that it accepts from proposers from now on. */
export interface EraseEvent extends KeyEvent {
  readonly event: 'erase';
  readonly ages: readonly ProposerAge[];
}

/** An acceptor stops responding in all terms before `term`, for all keys. */
export interface EndEvent extends TraceEvent {
  readonly event: 'end';
  readonly term: number;
}

/**
 * A proposer starts phase 2 with the promises of the acceptors `by`, which are identified by name, and also by generation if they joined
 * later. `from` is the version of the state that it found. Voters also promise `next` if that is set. `term` is the proposer's current
 * term.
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

/** A proposer forgets its state for a key that was deleted at `ballot`. Its age is now `age`, and it uses only rounds above that ballot. */
export interface FenceEvent extends KeyEvent {
  readonly event: 'fence';
  readonly age: number;
}
