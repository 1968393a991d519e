import type { QueryOptions } from '@synod/core';
import { firstValueFrom, type Observable } from 'rxjs';
import { type ActorId, keyOf } from '../actor-id.js';
import type { ActorKind } from '../actor-kind.js';
import { constructIn, outsideTurn } from '../durable-actor.js';
import type { ActorRecord } from '../store/actor-table.js';
import type { Command, Verdict } from '../store/commands.js';
import type { Answer, Query } from '../store/queries.js';
import { decode } from '../values.js';
import type { Environment } from './environment.js';

/** Typed access to the replicated store, and an estimate of its log time. */
export class StoreClient {
  /** The difference between log time and this machine's wall clock, when last observed. */
  #offsetMs = 0;

  constructor(private readonly environment: Environment) {}

  /** The estimated log time. A wrong estimate can make a call expire early, but cannot make it run twice. */
  get time(): number {
    return Math.max(0, Math.round(this.environment.wallClock() + this.#offsetMs));
  }

  set time(time: number) {
    this.#offsetMs = time - this.environment.wallClock();
  }

  submit(command: Command, onVerdict: (verdict: Verdict) => void, onError: (error: Error) => void): void {
    const next = (verdict: Verdict): void => {
      this.time = verdict[1];
      onVerdict(verdict);
    };
    this.environment.log.submit$(command).subscribe({ next, error: onError });
  }

  query$<Q extends Query>(query: Q, options?: QueryOptions): Observable<Answer<Q[0]>> {
    return this.environment.log.query$(query, options) as Observable<Answer<Q[0]>>;
  }

  /** Reads an actor's committed state. */
  async readState(kind: ActorKind, actor: ActorId, options?: QueryOptions): Promise<unknown> {
    return this.stateIn(kind, (await firstValueFrom(this.query$(['load', actor, 0], options))).record);
  }

  /** Returns the state in a record, as the actor's next turn would see it. */
  stateIn(kind: ActorKind, { actor, state }: ActorRecord): unknown {
    if (state === undefined) return undefined;
    const refusal = kind.checkVersion(state);
    if (refusal !== undefined) throw refusal;
    const instance = constructIn(outsideTurn(keyOf(actor)), () => {
      try {
        return this.environment.create(kind);
      } catch {
        // A node that runs no actors need not have their services.
        return new kind.type();
      }
    });
    return decode(kind.hydrate(state, kind.initialState(instance)).own);
  }
}
