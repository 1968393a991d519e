import type { ActorId } from '../actor-id.js';
import type { EncodedOutcome } from '../outcome.js';
import type { StoredState } from '../registered-class.js';
import type { EncodedValue } from '../values.js';

/**
 * Identifies the commit that last changed an actor, for compare-and-set. The revision alone would not: if two owners both propose 5→6, the
 * loser's pipelined 6→7 would succeed on the winner's state.
 */
export interface VersionToken {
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
export interface OutgoingMessage extends MessageId {
  /** The recipient. */
  readonly actor: ActorId;
  readonly method: string;
  readonly args: EncodedValue;
  /** Undefined for a message. */
  readonly delayMs: number | undefined;
}

/** The changes that one turn makes. They are applied in the order of these fields. Undefined fields take no space in the log. */
export interface TurnEffects {
  /** True if the turn removes the actor's state and timers. */
  deletes?: true | undefined;
  state?: StoredState | undefined;
  /** The keys of the timers to cancel. */
  cancels?: string[] | undefined;
  outgoing?: OutgoingMessage[] | undefined;
}

/** Applies everything that one turn did, or nothing. It has either a `call` or a `message`. */
export interface Commit extends Readonly<TurnEffects> {
  readonly kind: 'commit';
  readonly actor: ActorId;
  /** The token of the state on which the turn ran. */
  readonly base: VersionToken;
  readonly writer: number;
  readonly outcome: EncodedOutcome;
  readonly call?: CallId | undefined;
  readonly message?: MessageId | undefined;
  /** If the turn fails, the delay before the message's next attempt. Undefined if the message then becomes a dead letter. */
  readonly retryInMs?: number | undefined;
}

/** One atomic change of the store. */
export type Operation =
  | Commit
  // These record that a process is about to run a turn that another process may have started, and may have hung in.
  | { readonly kind: 'recordCallRerun'; readonly call: CallId; readonly processId: string }
  | { readonly kind: 'recordMessageRerun'; readonly actor: ActorId; readonly message: MessageId; readonly processId: string }
  | { readonly kind: 'removeDeadLetter'; readonly id: string; readonly requeues: boolean };

/**
 * `done` means that an operation took effect. Otherwise it did not, because the actor, message or dead letter has changed (`conflict`),
 * because the call's deadline has passed (`expired`), or because the call or message has the given outcome instead.
 */
export type OperationResult = 'done' | 'conflict' | 'expired' | { readonly outcome: EncodedOutcome };

/** Independent operations from one node, with that node's limits, so that all replicas decide alike whatever their own options are. */
export interface Command {
  readonly maxInboxMessages: number;
  readonly maxStoredBytes: number;
  readonly operations: readonly Operation[];
}

/** The log time of a command, the number of commands applied up to it, and the result of each operation. */
export type CommandResult = readonly [time: number, appliedCommands: number, results: readonly OperationResult[]];

/** Returns true if an operation is accepted while memory is short, so that actors can still be deleted and inboxes can still drain. */
export const isAllowedWhenFull = (operation: Operation): boolean =>
  operation.kind !== 'commit' || (!operation.outgoing?.length && (operation.state === undefined || operation.message !== undefined));
