import { Subscription } from 'rxjs';
import { errorFrom } from '../errors.js';
import type { Actor, ActorContext } from './actor.js';
import { actorCompleted, actorFailed } from './actor-error.js';
import { ActorScheduler, type NodeScheduler } from './actor-scheduler.js';
import type { Address } from './address.js';
import { current, runAs } from './current-actor.js';
import { DirectSubject } from './direct-subject.js';
import type { Effect } from './effect.js';
import type { Envelope } from './envelope.js';
import type { Logger } from './logger.js';

/** One subscription to an actor, with its mailbox and its scheduler. It lasts until it is stopped, or until the actor's stream ends. */
export class ActorRun {
  readonly scheduler: ActorScheduler;
  readonly #mailbox$ = new DirectSubject<Envelope>();
  readonly #subscription = new Subscription();

  /**
   * `onEnded` is called at most once, with an error that names the actor, if the actor's effect stream fails or completes before `stop`.
   */
  constructor(
    private readonly address: Address,
    scheduler: NodeScheduler,
    private readonly logger: Logger,
    private readonly onEnded: (error: Error) => void,
  ) {
    this.scheduler = new ActorScheduler(scheduler, address, (error) => this.#fail(error));
  }

  /** Subscribes to the actor. An error that `perform` throws fails the actor. */
  start(actor: Actor, context: ActorContext, perform: (effect: Effect) => void): void {
    const next = (effect: Effect): void => {
      if (this.#subscription.closed) return;
      try {
        perform(effect);
      } catch (error) {
        this.#fail(error);
      }
    };
    const observer = { next, error: (error: unknown) => this.#fail(error), complete: () => this.#fail(actorCompleted(this.address)) };
    try {
      runAs(this.address, () => this.#subscription.add(actor(this.#mailbox$, context).subscribe(observer)));
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Emits the envelope on the mailbox. Does nothing after the run has ended. */
  deliver(envelope: Envelope): void {
    // Sets the current actor inline, as `runAs` does, to avoid a closure per message. No `finally` is needed: `Subject.next` does not
    // throw.
    const outer = current.actor;
    current.actor = this.address;
    this.#mailbox$.next(envelope);
    current.actor = outer;
  }

  /** Unsubscribes from the actor and cancels its scheduled work. The mailbox completes, which ends the actor's own subscriptions to it. */
  stop(): void {
    if (this.#subscription.closed) return;
    try {
      this.#subscription.unsubscribe();
    } catch (error) {
      const { role, group } = this.address;
      this.logger.error(`the teardown of role ${role} of group ${group} threw: ${errorFrom(error).message}`);
    }
    this.#mailbox$.complete();
    this.scheduler.close();
  }

  #fail(error: unknown): void {
    if (this.#subscription.closed) return;
    this.stop();
    this.onEnded(actorFailed(this.address, error));
  }
}
