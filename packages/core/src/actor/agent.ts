import { asyncScheduler, Observable, queueScheduler, type SchedulerLike, Subject, type Subscription } from 'rxjs';
import type { ActorContext } from './actor.js';
import { type Address, AddressBook } from './address.js';
import type { Effect } from './effect.js';
import type { Envelope, Message } from './envelope.js';
import { silentLogger } from './logger.js';
import { type Random, systemRandom } from './random.js';
import { type RoleOf, react } from './react.js';

/** Where a role is played outside of a node. */
export interface AgentOptions {
  /** Who plays it: its messages come from there. */
  readonly node: string;
  /** `demo` unless said. */
  readonly group?: string;
  /** For its timers: `asyncScheduler` unless said. A `VirtualTimeScheduler` makes time pass at will. */
  readonly scheduler?: SchedulerLike;
  /** `systemRandom()` unless said. */
  readonly random?: Random;
}

/**
 * Plays a role without a node: an operator from the messages of a network to those that the role sends. It has no disk, so its promises last as long
 * as the subscription. Messages are handled one after the other, each after all that the one before led to was handed to the network: a `Subject` is
 * network enough.
 */
export const agent = <In extends Message>(
  role: string,
  scene: AgentOptions,
  create: RoleOf<In>,
  network$: Observable<Envelope>,
): Observable<Envelope> =>
  new Observable((subscriber) => {
    const { node, group = 'demo', scheduler = asyncScheduler, random = systemRandom() } = scene;
    const addresses = new AddressBook();
    const self = addresses.of(node, group, role);
    const timers = new Map<string, Subscription>();
    const mailbox$ = new Subject<Envelope<In>>();
    const soon = (work: () => void): void => {
      const act = queueScheduler.schedule(function () {
        work();
        // Or the subscription would keep it, and each message with it, to its end.
        this.unsubscribe();
      });
      subscriber.add(act);
    };
    const isSelf = (to: Address): boolean => to.node === node && to.role === role && to.group === group;
    const tell = (message: Message, from: Address = self): void => mailbox$.next({ from, to: self, message } as Envelope<In>);
    const perform = (effect: Effect): void => {
      // What a role tells itself is never lost.
      if (effect.effect === 'send' && isSelf(effect.to)) soon(() => tell(effect.message));
      else if (effect.effect === 'send') subscriber.next({ from: self, to: effect.to, message: effect.message });
      else if ((effect.effect === 'checkpoint' || effect.effect === 'setAside') && effect.then !== undefined) soon(() => tell(effect.then));
      else if (effect.effect === 'stopTimer') timers.get(effect.name)?.unsubscribe();
      else if (effect.effect === 'startTimer') {
        timers.get(effect.name)?.unsubscribe();
        timers.set(
          effect.name,
          scheduler.schedule(() => soon(() => tell(effect.message)), effect.delay),
        );
      }
    };
    const context: ActorContext = {
      self,
      generation: node,
      random,
      logger: silentLogger,
      tracing: false,
      recovered: { records: [] },
      gauges: {},
      scheduler,
      now: () => scheduler.now(),
      wallClock: () => scheduler.now(),
      address: (other, of = node, within = group) => addresses.of(of, within, other),
    };
    // Whatever it says at once is heard only after everybody who is subscribed by then was.
    soon(() => {
      subscriber.add(react(create)(mailbox$, context).subscribe({ next: perform, error: (error) => subscriber.error(error) }));
      subscriber.add(
        network$.subscribe(({ from, to, message }) => {
          if (isSelf(to)) soon(() => tell(message, from));
        }),
      );
    });
    return () => {
      for (const timer of timers.values()) timer.unsubscribe();
    };
  });
