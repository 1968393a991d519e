import { asyncScheduler, Observable, queueScheduler, type SchedulerLike, Subject } from 'rxjs';
import type { ActorContext } from './actor.js';
import { type Address, AddressBook } from './address.js';
import type { Effect } from './effect.js';
import type { Envelope, Message } from './envelope.js';
import { silentLogger } from './logger.js';
import { type Random, systemRandom } from './random.js';
import { react } from './react.js';
import type { RoleFactory } from './role.js';
import { Timers } from './timers.js';

/** Options of `agent`, which runs a role outside a node. */
export interface AgentOptions {
  /** The node name that the role's messages come from. */
  readonly node: string;
  /** The group name. Default: `demo`. */
  readonly group?: string;
  /** The scheduler for the role's timers. Pass a `VirtualTimeScheduler` to control time. Default: `asyncScheduler`. */
  readonly scheduler?: SchedulerLike;
  /** The source of randomness. Default: `systemRandom()`. */
  readonly random?: Random;
}

export const AGENT_OPTION_NAMES = ['node', 'group', 'scheduler', 'random'];

/**
 * Runs a role without a node, as an operator from a network's messages to the messages that the role sends. There is no storage, so the
 * role's promises last only as long as the subscription. Messages are handled one at a time, each after all output of the previous one has
 * been emitted, so a `Subject` can serve as the network.
 */
export const agent = <In extends Message>(
  role: string,
  options: AgentOptions,
  create: RoleFactory<In>,
  network$: Observable<Envelope>,
): Observable<Envelope> =>
  new Observable((subscriber) => {
    const { node, group = 'demo', scheduler = asyncScheduler, random = systemRandom() } = options;
    const addresses = new AddressBook();
    const self = addresses.of(node, group, role);
    const timers = new Timers(scheduler, (message) => enqueue(() => deliver(message)));
    const mailbox$ = new Subject<Envelope<In>>();
    const enqueue = (work: () => void): void => {
      const action = queueScheduler.schedule(function () {
        work();
        // Release the finished action, or the subscriber would retain it and its message until the subscription ends.
        this.unsubscribe();
      });
      subscriber.add(action);
    };
    const isSelf = (to: Address): boolean => to.node === node && to.role === role && to.group === group;
    const deliver = (message: Message, from: Address = self): void => mailbox$.next({ from, to: self, message } as Envelope<In>);
    const perform = (effect: Effect): void => {
      // A role's messages to itself bypass the network and are never lost.
      if (effect.effect === 'send' && isSelf(effect.to)) enqueue(() => deliver(effect.message));
      else if (effect.effect === 'send') subscriber.next({ from: self, to: effect.to, message: effect.message });
      else if ((effect.effect === 'checkpoint' || effect.effect === 'setAside') && effect.then !== undefined)
        enqueue(() => deliver(effect.then));
      else if (effect.effect === 'stopTimer') timers.stop(effect.name);
      else if (effect.effect === 'startTimer') timers.start(effect.name, effect.delay, effect.message);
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
    // Queue the role's start, so that its first messages are handled only after the subscriptions to the network that are still being set
    // up.
    enqueue(() => {
      subscriber.add(react(create)(mailbox$, context).subscribe({ next: perform, error: (error) => subscriber.error(error) }));
      subscriber.add(
        network$.subscribe(({ from, to, message }) => {
          if (isSelf(to)) enqueue(() => deliver(message, from));
        }),
      );
    });
    return () => timers.stopAll();
  });
