import { isCallError } from '@synod/core';
import { Observable, type Subscription } from 'rxjs';
import type { ActorId } from '../actor-id.js';
import type { ActorRecord } from '../store/actor-table.js';
import type { Environment } from './environment.js';
import type { StoreClient } from './store-client.js';

interface Watcher {
  changed(): void;
  complete(): void;
}

/** The interval at which a node without a current replica checks a watched actor. */
const POLL_INTERVAL_MS = 200;
const TRANSIENT_CODES: readonly string[] = ['UNAVAILABLE', 'OVERLOADED', 'STOPPED', 'NOT_RUNNING'];

/** Streams the committed state of actors. A host follows its own replica, and any other node polls. */
export class StateWatchers {
  readonly #watchers = new Map<ActorId, Set<Watcher>>();
  #isStopped = false;

  constructor(
    private readonly environment: Environment,
    private readonly store: StoreClient,
    private readonly hasReplica: () => boolean,
  ) {}

  /** Emits an actor's record now, and whenever its state has changed. It never goes back, but may skip states. */
  watch$(actor: ActorId): Observable<ActorRecord> {
    return new Observable((subscriber) => {
      if (this.#isStopped) return subscriber.complete();
      let last: ActorRecord | undefined;
      let timer: Subscription | undefined;
      let isReading = false;
      let isStale = false;
      const readIn = (delayMs: number): void => {
        timer?.unsubscribe();
        if (!subscriber.closed) timer = this.environment.scheduler.schedule(read, delayMs);
      };
      const read = (): void => {
        [isReading, isStale] = [true, false];
        const seen = last && { writer: last.writer, revision: last.revision };
        this.store.query$(['changed', actor, seen], { consistency: last === undefined ? 'linearizable' : 'sequential' }).subscribe({
          next: (record) => {
            const isNew = record !== undefined && (last === undefined || record.state !== last.state);
            last = record ?? last;
            isReading = false;
            if (isStale || !this.hasReplica()) readIn(isStale ? 0 : POLL_INTERVAL_MS);
            if (isNew) subscriber.next(record);
          },
          error: (error) => {
            isReading = false;
            if (isCallError(error) && TRANSIENT_CODES.includes(error.code)) readIn(POLL_INTERVAL_MS);
            else subscriber.error(error);
          },
        });
      };
      const watcher: Watcher = {
        changed: () => {
          if (!isStale && !isReading) readIn(0);
          isStale = true;
        },
        complete: () => subscriber.complete(),
      };
      const watchers = this.#watchers.get(actor) ?? new Set();
      this.#watchers.set(actor, watchers.add(watcher));
      watcher.changed();
      return () => {
        timer?.unsubscribe();
        if (watchers.delete(watcher) && watchers.size === 0) this.#watchers.delete(actor);
      };
    });
  }

  /** Makes the watchers of an actor, or of all actors, read again. */
  changed(actor?: ActorId): void {
    if (this.#watchers.size === 0) return;
    for (const watchers of actor === undefined ? this.#watchers.values() : [this.#watchers.get(actor) ?? []])
      for (const watcher of watchers) watcher.changed();
  }

  stop(): void {
    this.#isStopped = true;
    for (const watchers of this.#watchers.values()) for (const watcher of watchers) watcher.complete();
  }
}
