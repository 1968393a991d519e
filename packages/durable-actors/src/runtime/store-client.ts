import type { QueryOptions } from '@synod/core';
import { concatMap, first, firstValueFrom, interval, type Observable, of, take } from 'rxjs';
import { type ActorId, keyOf } from '../actor-id.js';
import type { ActorKind } from '../actor-kind.js';
import { constructIn } from '../durable-actor.js';
import type { ActorRecord } from '../store/actor-table.js';
import type { Command, Verdict } from '../store/commands.js';
import type { Answer, Query } from '../store/queries.js';
import type { Environment } from './environment.js';

const SYNC_TIMEOUT_MS = 2000;
/** The interval at which a replica that lags behind another one is checked again. */
export const CATCH_UP_POLL_MS = 10;

/** The part of the runtime that `StoreClient` uses. */
interface StoreClientRuntime {
  readonly environment: Environment;
  flushSoon(): void;
  checkHealth(): void;
  setHealthy(isHealthy: boolean): void;
}

/** Typed access to the replicated store, and an estimate of its log time. */
export class StoreClient {
  /** The difference between log time and this machine's wall clock, when last observed. */
  #offsetMs = 0;
  #syncs: ((isCurrent: boolean) => void)[] = [];

  constructor(private readonly runtime: StoreClientRuntime) {}

  /** The estimated log time. A wrong estimate can make a call expire early, but cannot make it run twice. */
  get time(): number {
    return Math.max(0, Math.round(this.runtime.environment.wallClock() + this.#offsetMs));
  }

  set time(time: number) {
    this.#offsetMs = time - this.runtime.environment.wallClock();
  }

  submit(command: Command, onEnd: (end: Verdict | Error) => void): void {
    this.runtime.environment.log.submit$(command).subscribe({
      next: (verdict) => {
        this.time = verdict[1];
        onEnd(verdict);
      },
      error: (error) => {
        this.runtime.checkHealth();
        onEnd(error);
      },
    });
  }

  query$<Q extends Query>(query: Q, options?: QueryOptions): Observable<Answer<Q[0]>> {
    return this.runtime.environment.log.query$(query, options) as Observable<Answer<Q[0]>>;
  }

  /** Calls `onEnd(true)` once the local replica has applied everything that was committed before now, or `onEnd(false)` on a timeout. */
  sync(onEnd: (isCurrent: boolean) => void): void {
    this.#syncs.push(onEnd);
    this.runtime.flushSoon();
  }

  /** Starts one linearizable read for all calls of `sync` since the last flush. */
  flush(): void {
    if (this.#syncs.length === 0) return;
    const { replica, scheduler } = this.runtime.environment;
    const syncs = this.#syncs.splice(0);
    const end = (isCurrent: boolean): void => {
      this.runtime.setHealthy(isCurrent);
      for (const onEnd of syncs) onEnd(isCurrent);
    };
    // Another node's replica may have answered the read.
    const caughtUp$ = (position: number): Observable<unknown> => {
      const hasCaughtUp = (): boolean => replica.tables.position >= position;
      return hasCaughtUp()
        ? of(0)
        : interval(CATCH_UP_POLL_MS, scheduler).pipe(take(SYNC_TIMEOUT_MS / CATCH_UP_POLL_MS), first(hasCaughtUp));
    };
    this.query$(['position'], { deadline: SYNC_TIMEOUT_MS })
      .pipe(concatMap(caughtUp$))
      .subscribe({ next: () => end(true), error: () => end(false) });
  }

  /** Reads an actor's committed state. */
  async readState(kind: ActorKind, actor: ActorId, options?: QueryOptions): Promise<unknown> {
    return this.stateIn(kind, (await firstValueFrom(this.query$(['actor', actor, null], options))) as ActorRecord);
  }

  /** Returns the state in a record, as the actor's next turn would see it. */
  stateIn(kind: ActorKind, { actor, state }: ActorRecord): unknown {
    if (state === undefined) return undefined;
    const refusal = kind.checkVersion(state);
    if (refusal !== undefined) throw refusal;
    const instance = constructIn(keyOf(actor), () => {
      try {
        return this.runtime.environment.create(kind);
      } catch {
        // A node that runs no actors need not have their services.
        return new kind.type();
      }
    });
    return kind.hydrate(state, kind.stateOf(instance)).state;
  }
}
