import { isCallError } from '@synod/core';
import {
  defer,
  distinctUntilKeyChanged,
  filter,
  Observable,
  observeOn,
  repeat,
  retry,
  type Subscriber,
  takeUntil,
  tap,
  throwError,
  timer,
} from 'rxjs';
import type { ActorId } from '../actor-id.js';
import type { ActorRecord } from '../store/actor-table.js';
import type { RuntimeContext } from './runtime-context.js';
import { CATCH_UP_POLL_MS } from './store-client.js';

/** The interval at which a node without a current replica checks a watched actor. */
const POLL_INTERVAL_MS = 200;
const SEQUENTIAL_READ = { consistency: 'sequential' } as const;
const TRANSIENT_CODES: readonly string[] = ['UNAVAILABLE', 'OVERLOADED', 'STOPPED', 'NOT_RUNNING'];

/** Streams the committed state of actors. A host follows its own replica, and any other node polls. */
export class StateWatchers {
  readonly #waiting = new Map<ActorId, Set<Subscriber<void>>>();

  constructor(
    private readonly context: RuntimeContext,
    private readonly stopped$: Observable<void>,
  ) {}

  /** True while a stream waits for the local replica. */
  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Emits an actor's record now, and whenever its state has changed. It never goes back, but may skip states. */
  watch$(actor: ActorId): Observable<ActorRecord> {
    const { store, scheduler, directory } = this.context;
    const poll$ = timer(POLL_INTERVAL_MS, scheduler);
    let last: ActorRecord | undefined;
    const read$ = defer(() =>
      store.query$(['actor', actor, last ? { writer: last.writer, revision: last.revision } : null], last && SEQUENTIAL_READ),
    );
    return read$.pipe(
      retry({ delay: (error) => (isCallError(error) && TRANSIENT_CODES.includes(error.code) ? poll$ : throwError(() => error)) }),
      filter((record): record is ActorRecord => record !== null),
      tap((record) => (last = record)),
      repeat({ delay: () => (directory.isServing ? this.#nextChange$(last as ActorRecord) : poll$) }),
      distinctUntilKeyChanged('state'),
      takeUntil(this.stopped$),
    );
  }

  /** Makes the watchers of an actor, or of all actors, read again. */
  notifyChange(actor?: ActorId): void {
    if (this.#waiting.size === 0) return;
    for (const watchers of actor === undefined ? this.#waiting.values() : [this.#waiting.get(actor) ?? []])
      for (const watcher of watchers) watcher.next();
  }

  /** Emits once the local replica may have a newer record. */
  #nextChange$(seen: ActorRecord): Observable<unknown> {
    const { replica, scheduler } = this.context;
    const { actor } = seen;
    if (!replica.tables.actors.isCurrent(actor, seen)) return timer(CATCH_UP_POLL_MS, scheduler);
    return new Observable<void>((watcher) => {
      const watchers = this.#waiting.get(actor) ?? new Set();
      this.#waiting.set(actor, watchers.add(watcher));
      return () => watchers.delete(watcher) && watchers.size === 0 && this.#waiting.delete(actor);
    }).pipe(observeOn(scheduler));
  }
}
