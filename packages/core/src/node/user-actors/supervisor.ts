import { Observable, type Observer } from 'rxjs';
import type { Actor, ActorContext, NodeActorContext } from '../../actor/actor.js';
import { ActorRun } from '../../actor/actor-run.js';
import { type Address, isNodeName } from '../../actor/address.js';
import type { Effect, Effects } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import { react } from '../../actor/react.js';
import type { Role } from '../../actor/role.js';
import { Timers } from '../../actor/timers.js';
import { BackOff } from '../../consensus/back-off.js';
import { ConfigurationError } from '../../errors.js';
import { describeFailure } from '../../replication/apply-errors.js';
import { emitEvent } from '../../status/events.js';
import type { ActorDefinition } from '../../wiring/actor-definition.js';
import { ACTORS } from '../../wiring/actor-definition.js';
import { ActorJournal, type Compact, type Compacted } from './actor-journal.js';
import { type AskRejection, contentOf, type Delivery, deliveryOf, isActorRole, ROUTER, rejectionOf } from './messages.js';

/** Timer message: the restart backoff has elapsed. */
interface Restart {
  readonly kind: 'restart';
}

/**
 * Notifies the supervisor that a user actor's record is durable. `message` is the completion message that the actor asked for, and `run`
 * identifies the start of the actor that wrote the record.
 */
interface Durable {
  readonly kind: 'durable';
  readonly run: ActorRun;
  readonly message: Message;
}

type SupervisorMessage = Delivery | Restart | Durable | Compact | Compacted;

/** Max number of messages that are queued while an actor waits to restart. */
const MAX_WAITING_MESSAGES = 10_000;

/** Returns the actor that runs a user actor under its supervision strategy. */
export const supervised =
  (definition: ActorDefinition, maxFrameBytes: number): Actor =>
  (mailbox$, context) =>
    new Observable((subscriber) => {
      const create = (_: ActorContext, effects: Effects): Supervisor => {
        const supervisor = new Supervisor(definition, maxFrameBytes, context as NodeActorContext, effects, subscriber);
        subscriber.add(() => supervisor.stop());
        return supervisor;
      };
      return (react<SupervisorMessage>(create) as Actor)(mailbox$, context).subscribe(subscriber);
    });

/** Runs one user actor: decodes its messages, validates and performs its effects, and restarts it or fails the node when it ends. */
class Supervisor implements Role<SupervisorMessage> {
  readonly #journal: ActorJournal;
  readonly #backOff: BackOff;
  readonly #waiting: Delivery[] = [];
  /** The running instance of the user actor, which each restart replaces. Undefined during the restart backoff. */
  #run: ActorRun | undefined;
  /** The message that the user actor is handling right now, so that its sender's `ask` can be rejected if the actor fails on it. */
  #handling: Delivery | undefined;
  #startedAt = 0;
  #restarts = 0;

  constructor(
    private readonly definition: ActorDefinition,
    private readonly maxFrameBytes: number,
    private readonly context: NodeActorContext,
    private readonly effects: Effects,
    /** The supervisor's own effect stream. An error on it fails the node. */
    private readonly output: Observer<Effect>,
  ) {
    this.#journal = new ActorJournal(context.recovered, effects);
    this.#backOff = new BackOff(definition.backoff.min, definition.backoff.max, context.random);
  }

  start(): void {
    const { context } = this;
    const run = new ActorRun(context.self, context.scheduler, context.logger, (error) => this.#onRunEnded(error));
    const timers = new Timers(run.scheduler, (message) => run.deliver({ from: context.self, to: context.self, message }));
    const runContext = Object.defineProperties({} as ActorContext, {
      ...Object.getOwnPropertyDescriptors(context),
      scheduler: { value: run.scheduler, enumerable: true },
      recovered: { value: this.#journal.recovered(), enumerable: true },
    });
    this.#run = run;
    this.#startedAt = context.now();
    run.start(this.definition.behavior, runContext, (effect) => this.#performEffect(effect, run, timers));
  }

  stop(): void {
    this.#run?.stop();
  }

  delivery(delivery: Delivery): void {
    if (this.#run === undefined) {
      if (this.#waiting.length < MAX_WAITING_MESSAGES) this.#waiting.push(delivery);
      else this.#rejectDelivery(delivery, 'overloaded');
      return;
    }
    const from: Address = { node: delivery.fromNode, group: ACTORS, role: delivery.fromRole };
    this.#handling = delivery;
    this.#run.deliver({ from, to: this.context.self, message: contentOf(delivery) });
    this.#handling = undefined;
  }

  restart(): void {
    this.start();
    // Deliver the messages that arrived during the restart delay. If the actor fails again, the remaining ones return to the queue in
    // order.
    for (const delivery of this.#waiting.splice(0)) this.delivery(delivery);
  }

  durable({ run, message }: Durable): void {
    const { self } = this.context;
    run.deliver({ from: self, to: self, message });
  }

  compact(): void {
    this.#journal.compact();
  }

  compacted(): void {
    this.#journal.compacted();
  }

  #onRunEnded(error: Error): void {
    const { context, definition, effects } = this;
    this.#run = undefined;
    if (definition.supervision === 'fail') return this.output.error(error);
    if (this.#handling !== undefined) this.#rejectDelivery(this.#handling, 'failed', error.message);
    if (context.now() - this.#startedAt >= definition.backoff.max) this.#backOff.reset();
    const delay = this.#backOff.next();
    context.logger.warn(`${error.message}; the actor restarts in ${Math.round(delay)} ms`);
    emitEvent(effects, { event: 'actor failed', reason: describeFailure(error), restarts: ++this.#restarts, delay });
    effects.startTimer('restart', delay, { kind: 'restart' } satisfies Restart);
  }

  #rejectDelivery(delivery: Delivery, reason: AskRejection['reason'], detail?: string): void {
    const rejection = rejectionOf(delivery, reason, detail);
    if (rejection !== undefined) this.effects.send(this.context.address(ROUTER, delivery.fromNode), rejection);
  }

  /**
   * Validates and performs an action (effect) that the user actor emitted. An invalid one throws here, so that it fails only this actor.
   */
  #performEffect(effect: Effect, run: ActorRun, timers: Timers): void {
    const durable = (message: Message | undefined): Durable | undefined => message && { kind: 'durable', run, message };
    switch (effect?.effect) {
      case 'send':
        return this.#send(effect.to, effect.message);
      case 'persist':
        return this.#journal.persist(checkedBytes(effect.record), durable(effect.then));
      case 'checkpoint':
        if (effect.after !== undefined) throw badEffect('a checkpoint has the property "after", which only protocols can use; remove it');
        return this.#journal.checkpoint(Array.from(effect.state, checkedBytes), durable(effect.then));
      case 'startTimer':
        return timers.start(effect.name, effect.delay, effect.message);
      case 'stopTimer':
        return timers.stop(effect.name);
      case 'notify':
        if (typeof effect.notice?.event !== 'string') throw badEffect('a notice has no string property "event"; add one');
        return this.output.next(effect);
      case 'trace':
        if (typeof effect.event?.event !== 'string') throw badEffect('a trace event has no string property "event"; add one');
        return this.output.next(effect);
      default:
        throw badEffect(
          `the actor emitted a value whose property "effect" is ${String((effect as Effect | undefined)?.effect)}; emit send, persist, checkpoint, startTimer, stopTimer, notify or trace`,
        );
    }
  }

  #send(to: Address, message: Message): void {
    if (to?.group !== ACTORS || typeof to.node !== 'string' || typeof to.role !== 'string' || !isNodeName(to.node) || !isActorRole(to.role))
      throw badEffect(
        `the actor sent a message to ${JSON.stringify(to)}, which is not the address of a user actor; send to the "from" of an envelope, or to context.address(name, node)`,
      );
    this.effects.send(this.context.address(ROUTER, to.node), deliveryOf(this.context.self, to.role, message, this.maxFrameBytes));
  }
}

const badEffect = (problem: string): ConfigurationError => new ConfigurationError('BAD_EFFECT', problem);

const checkedBytes = (bytes: unknown): Uint8Array => {
  if (bytes instanceof Uint8Array) return bytes;
  throw badEffect(`the actor persisted a value of type ${typeof bytes}; encode it as a Uint8Array, for example with msgpack()`);
};
