import { Observable, observeOn, type SchedulerAction, type SchedulerLike, Subscription } from 'rxjs';
import type { Address } from './address.js';
import { runAs } from './current-actor.js';

type Work<T> = (this: SchedulerAction<T>, state?: T) => void;

/** The scheduler of a node. It may round delays to save wake-ups; `exact` is then a scheduler on the same clock that does not round. */
export interface NodeScheduler extends SchedulerLike {
  readonly exact?: SchedulerLike;
  /** Like `schedule` without a delay, but creates no action. The work cannot be cancelled, and must not throw. */
  readonly defer?: (work: () => void) => void;
}

/** The RxJS scheduler of one actor. It runs on the node's clock, and its actions end when the actor ends. */
export class ActorScheduler implements SchedulerLike {
  readonly #timers: SchedulerLike;
  /** The actions that are waiting to run. Created on first use, because most actors never schedule. */
  #pending: Set<Subscription> | undefined;
  #closed = false;

  /** `onError` receives an error that scheduled work throws. */
  constructor(
    node: NodeScheduler,
    private readonly actor: Address,
    private readonly onError: (error: unknown) => void,
  ) {
    this.#timers = node.exact ?? node;
  }

  now(): number {
    return this.#timers.now();
  }

  schedule<T>(work: Work<T>, delay = 0, state?: T): Subscription {
    return new ActorAction(this, work).schedule(state, delay);
  }

  /** Delivers the values of `source$` in the actor, and unsubscribes when the actor ends. */
  observe<T>(source$: Observable<T>): Observable<T> {
    return new Observable<T>((subscriber) => {
      if (this.#closed) return;
      const pending = (this.#pending ??= new Set()).add(subscriber);
      subscriber.add(() => pending.delete(subscriber));
      return source$.pipe(observeOn(this)).subscribe(subscriber);
    });
  }

  /** Cancels all pending actions and ignores later ones. */
  close(): void {
    this.#closed = true;
    for (const action of this.#pending ?? []) action.unsubscribe();
  }

  /** Calls `run` once after `delay` ms on behalf of `action`. Returns the timer. */
  startTimer(action: Subscription, run: () => void, delay: number): Subscription {
    if (this.#closed) {
      action.unsubscribe();
      return Subscription.EMPTY;
    }
    const pending = (this.#pending ??= new Set()).add(action);
    const timer = this.#timers.schedule(() => {
      timer.unsubscribe();
      try {
        runAs(this.actor, run);
      } catch (error) {
        action.unsubscribe();
        this.onError(error);
      }
    }, delay);
    timer.add(() => pending.delete(action));
    return timer;
  }
}

/** A scheduled action of an actor. Rescheduling reuses the action and replaces its timer, so recursive work needs constant memory. */
class ActorAction<T> extends Subscription implements SchedulerAction<T> {
  #timer: Subscription | undefined;

  constructor(
    private readonly scheduler: ActorScheduler,
    private work: Work<T> | undefined,
  ) {
    super();
  }

  schedule(state?: T, delay = 0): Subscription {
    if (this.closed) return this;
    this.#timer?.unsubscribe();
    this.#timer = this.scheduler.startTimer(this, () => this.work?.(state), delay);
    return this;
  }

  override unsubscribe(): void {
    this.#timer?.unsubscribe();
    // V8 keeps the former entries of the scheduler's `Set` until its next full collection, and would keep all that the work refers to.
    this.work = undefined;
    super.unsubscribe();
  }
}
