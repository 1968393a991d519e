import { Observable } from 'rxjs';
import type { Actor } from './actor.js';
import type { Effect } from './effect.js';

/**
 * Buffers the effects that an inner actor emits while the actor around it is still subscribing. Behind `share()`, only the first branch
 * would receive them. They are released in order, before the outer subscription returns.
 */
export class InitialEffectBuffer {
  #pending: (() => void)[] | undefined;

  /** Wraps the actor whose effects are buffered. */
  inner(actor: Actor): Actor {
    return (mailbox$, context) => {
      const effects$ = actor(mailbox$, context);
      return new Observable((subscriber) =>
        effects$.subscribe({
          next: (effect) => (this.#pending === undefined ? subscriber.next(effect) : this.#emit(subscriber.next.bind(subscriber, effect))),
          error: (error) => this.#emit(() => subscriber.error(error)),
          complete: () => this.#emit(() => subscriber.complete()),
        }),
      );
    };
  }

  /** Wraps the actor that subscribes to the inner one. */
  outer(actor: Actor): Actor {
    return (mailbox$, context) => {
      let effects$: Observable<Effect> | undefined;
      return new Observable((subscriber) => this.during(() => (effects$ ??= actor(mailbox$, context)).subscribe(subscriber)));
    };
  }

  /** Buffers the inner actor's effects until `subscribe` has returned. */
  during<T>(subscribe: () => T): T {
    if (this.#pending !== undefined) return subscribe();
    this.#pending = [];
    try {
      const result = subscribe();
      // An effect can cause further ones, which are appended during this loop.
      for (const emit of this.#pending) emit();
      return result;
    } finally {
      this.#pending = undefined;
    }
  }

  #emit(emit: () => void): void {
    if (this.#pending === undefined) emit();
    else this.#pending.push(emit);
  }
}
