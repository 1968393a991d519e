import type { NodeParts } from '@synod/core/simulation';
import { DurableActor } from '@synod/durable-actors';
import { map, type Observable, timer } from 'rxjs';
import type { TurnChecker } from './turn-checker.js';

/** The surroundings of the actors of one incarnation of a node. */
export class ActorEnvironment {
  #stamps = 0;

  constructor(
    readonly incarnation: NodeParts,
    readonly checker: TurnChecker,
  ) {}

  /** Returns a value for a state's `stamp` that no other turn has written. */
  newStamp(): string {
    return `${this.incarnation.id}.${this.incarnation.incarnation}.${++this.#stamps}`;
  }
}

/** An actor whose async turns are checked. Each change of its state must renew `stamp`. */
export abstract class ObservedActor extends DurableActor {
  abstract state: { stamp: string };
  /** The name under which the class is stored. */
  protected abstract readonly className: string;

  /** Runs the rest of a method after a delay. It waits as an `async` method would, but needs no `simulateAsync`. */
  protected wait<Result>(
    { incarnation, checker }: ActorEnvironment,
    operation: string | undefined,
    delayMs: number,
    rest: () => Result,
  ): Observable<Result> {
    const { turnId, signal } = this;
    const start = { actor: `${this.className}/${this.key}`, turnId, operation, stamp: this.state.stamp, signal };
    return checker.observeTurn(incarnation, start, timer(delayMs, incarnation.scheduler)).pipe(map(rest));
  }
}
