import type { QueryOptions, SubmitOptions } from '@synod/core';
import type { Observable } from 'rxjs';
import type { ActorClass, StateOf } from '../api/durable-actor.js';
import type { EntryOf, HistoryName } from '../api/history.js';
import type { ActorStub, ArgumentsOf, MethodName, ResultOf } from '../api/method-types.js';
import type { ActorClasses } from '../api/options.js';
import type { StoreStats } from '../store/queries.js';

/** Options of a call to an actor. */
export interface ActorCallOptions extends SubmitOptions {
  /**
   * Calls with the same actor, method and key commit one turn, and all get its result or thrown error, through any node and for
   * `idempotencyRetention`. They must have equal arguments. A string of 1 to 256 characters, or undefined for no key.
   */
  readonly idempotencyKey?: string | undefined;
}

/** An entry of a history. The subscribers of one node may share it, so it is read-only. */
export interface HistoryItem<Entry> {
  /** Pass it as `after` to continue with the next entry, on any node. */
  readonly cursor: string;
  readonly entry: Entry;
}

/** Options of a stream of states or entries. */
export interface StreamOptions {
  /** The stream fails with `UNAVAILABLE` once its node has been cut off for this many ms. Default: it waits, but a page only for 5 s. */
  readonly timeout?: number | undefined;
}

/** Selects the entries of a history. By default, the stream starts at the oldest one, and follows new ones. */
export interface HistoryStreamOptions extends StreamOptions {
  /** The cursor of the last entry that was received. */
  readonly after?: string | null | undefined;
  /** Without `after`, starts at most this many entries before the end, or before the entry `before`. */
  readonly last?: number | undefined;
  /** Reads a page: the stream ends after this many entries, or at the end of the history. */
  readonly limit?: number | undefined;
  /** Reads a page that ends before the entry with this cursor. `last` then defaults to `limit`. */
  readonly before?: string | null | undefined;
}

/** Selects a page of a list. A page may be shorter than `limit`; only an empty page is the last one. */
export interface PageOptions extends QueryOptions {
  /** The last key or id of the previous page. */
  readonly after?: string | undefined;
  /** Default: 1,000. */
  readonly limit?: number;
}

/** The actors of one class. */
export interface ActorCollection<Actor> {
  /** Returns the actor with this key. It need not exist: the first turn that changes something creates it. */
  (key: string, options?: ActorCallOptions): ActorStub<Actor>;
  /** Observable form of a call. Starts on subscription. */
  call$<Name extends MethodName<Actor>>(
    key: string,
    method: Name,
    args: ArgumentsOf<Actor[Name]>,
    options?: ActorCallOptions,
  ): Observable<ResultOf<Actor[Name]>>;
  /** Reads an actor's committed state, without waiting for its turns. Resolves with undefined if it has none. */
  state(key: string, options?: QueryOptions): Promise<StateOf<Actor> | undefined>;
  /**
   * Emits an actor's committed state, now and after changes. It may skip states, and always skips those that this node's code cannot read.
   * The subscribers of one node share each state, so do not modify it. Completes when the node stops.
   */
  state$(key: string, options: StreamOptions | undefined): Observable<StateOf<Actor> | undefined>;
  /** Emits an actor's committed state, and waits for as long as its node is cut off. */
  state$(key: string): Observable<StateOf<Actor> | undefined>;
  /**
   * Emits each committed entry of a history once and in order, and completes when the node stops. Fails with `RefusedError`:
   * `HISTORY_TRIMMED` if the next entry was removed, or `HISTORY_RESET` if the actor was deleted or the cluster restored.
   */
  history$<Name extends HistoryName<Actor>>(
    key: string,
    name: Name,
    options?: HistoryStreamOptions,
  ): Observable<HistoryItem<EntryOf<Actor[Name]>>>;
  /** Like `history$`, but with backpressure: for a consumer that falls behind, it reads further entries only on demand. */
  history<Name extends HistoryName<Actor>>(
    key: string,
    name: Name,
    options?: HistoryStreamOptions,
  ): AsyncIterableIterator<HistoryItem<EntryOf<Actor[Name]>>> & AsyncDisposable;
  /** Returns a page of the keys of the actors that have state. The order is stable, but not alphabetical. */
  keys(options?: PageOptions): Promise<string[]>;
  /** Deletes an actor's state, histories, timers, tasks and messages to itself, in a turn of its own. */
  delete(key: string, options?: ActorCallOptions): Promise<void>;
}

/** A message, timer or task that has failed for good, and has no `onError`. */
export interface DeadLetter {
  /** The `turnId` of its attempts. */
  readonly id: string;
  readonly to: { readonly actor: string; readonly key: string };
  /** Undefined for a timer or task. */
  readonly from: { readonly actor: string; readonly key: string } | undefined;
  readonly method: string;
  readonly args: readonly unknown[];
  readonly attempts: number;
  /** The error of the last attempt. */
  readonly error: { readonly code: string; readonly message: string };
  readonly failedAt: Date;
}

/** The list of dead letters. */
export interface DeadLetters {
  /** Returns a page of dead letters, ordered by id. */
  list(options?: PageOptions): Promise<DeadLetter[]>;
  /** Appends a dead letter to its inbox, with all its attempts renewed. Resolves with false if there is no such letter. */
  retry(id: string, options?: SubmitOptions): Promise<boolean>;
  /** Drops a dead letter. Resolves with false if there is no such letter. */
  discard(id: string, options?: SubmitOptions): Promise<boolean>;
}

/** The client that `node.of(part)` returns for durable actors. It has one member for each actor class. */
export type DurableActorsClient<Actors extends ActorClasses> = {
  readonly [Name in keyof Actors]: Actors[Name] extends ActorClass<infer Actor> ? ActorCollection<Actor> : never;
} & {
  readonly deadLetters: DeadLetters;
  stats(options?: QueryOptions): Promise<StoreStats>;
};
