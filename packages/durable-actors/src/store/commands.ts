import type { ActorId } from '../actor-id.js';
import type { StoredState } from '../actor-kind.js';
import type { Outcome } from '../outcome.js';
import type { Encoded } from '../values.js';

/**
 * Identifies the commit that last changed an actor. The revision alone would not: if two owners both propose 5→6, the loser's pipelined 6→7
 * would succeed on the winner's state.
 */
export interface Token {
  /** A random number that the owner draws whenever it reads the actor from its replica, or 0 if the actor does not exist. */
  readonly writer: number;
  readonly revision: number;
}

/** Identifies a call across all its attempts. */
export interface CallId {
  readonly id: string;
  /** The log time until which the call can commit, and its outcome is kept. */
  readonly expiresAt: number;
}

/** Identifies a message or timer in an actor's inbox. */
export interface MessageId {
  /** Unique within the inbox: the name of a named timer, or else the id. */
  readonly key: string;
  /** Unique in the cluster, and the `turnId` of the turn that handles the message. */
  readonly id: string;
}

/** A message or timer that a turn creates. */
export interface Posting extends MessageId {
  /** The recipient. */
  readonly actor: ActorId;
  readonly method: string;
  readonly args: Encoded;
  /** Undefined for a message. */
  readonly delayMs: number | undefined;
}

/** The changes that one turn makes. They are applied in the order of these fields. */
export interface TurnEffects {
  /** True if the turn removes the actor's state and timers. */
  readonly deletes: boolean;
  /** The new state, if the turn writes one. */
  readonly state: StoredState | undefined;
  /** The keys of the timers to cancel. */
  readonly cancels: readonly string[];
  readonly postings: readonly Posting[];
}

/** Applies everything that one turn did, or nothing. It has either a `call` or a `message`. */
export interface Commit extends TurnEffects {
  readonly kind: 'commit';
  readonly actor: ActorId;
  /** The token of the state on which the turn ran. */
  readonly base: Token;
  readonly writer: number;
  readonly outcome: Outcome;
  readonly call: CallId | undefined;
  readonly message: MessageId | undefined;
  /** If the turn fails, the delay before the message's next attempt. Undefined if the message then becomes a dead letter. */
  readonly retryInMs: number | undefined;
  /** The owner's limits. Every commit carries them, so that all replicas decide alike whatever their own options are. */
  readonly maxInboxMessages: number;
  readonly maxStoredBytes: number;
}

/** Records that the process `host` is about to run a call that another process may have started, and may have hung in. */
export interface RerunCall {
  readonly kind: 'rerunCall';
  readonly call: CallId;
  readonly host: string;
}

/** Like `RerunCall`, for a message or timer. */
export interface RerunMessage {
  readonly kind: 'rerunMessage';
  readonly actor: ActorId;
  readonly message: MessageId;
  readonly host: string;
}

/** Removes a dead letter, and returns it to its inbox if `retries` is true. */
interface ResolveDeadLetter {
  readonly kind: 'resolveDeadLetter';
  readonly id: string;
  readonly retries: boolean;
}

export type Command = Commit | RerunCall | RerunMessage | ResolveDeadLetter;

/**
 * The result of a command, with the log time and the store's position after it:
 * - `done`: it took effect;
 * - `conflict`: it did not, because the actor, message or dead letter has changed;
 * - `expired`: it did not, because the call's deadline has passed;
 * - `settled`: it did not, because the call or message has the given outcome instead.
 */
export type Verdict = readonly [status: 'done' | 'conflict' | 'expired' | 'settled', time: number, position: number, outcome?: Outcome];
