import { OverloadedError, RefusedError, randomHex } from '@synod/core';
import type { ActorId } from '../actor-id.js';
import { encodeFailure } from '../outcome.js';
import { Activation, type QueuedCall } from './activation.js';
import { sizeOfCall } from './call-router.js';
import { CALLER_ID_CHARACTERS, type CallRequest } from './packets.js';
import type { RuntimeContext } from './runtime-context.js';

/** The share of `maxPendingBytes` that one actor may use, so that a slow actor leaves capacity for the others. */
const MAX_PENDING_FRACTION_PER_ACTOR = 1 / 8;
/** The number of activations at which no more inboxes are read. */
const MAX_ACTIVATIONS = 10_000;
const MAX_INBOXES_PER_TICK = 5000;
const MAX_CALLERS = 10_000;

/** The owner's side of a node: admits calls, finds inboxes to deliver, and schedules the activations that run both. */
export class ActorHost {
  /** Messages that were due by this log time may have been started by another process. */
  ownerSince = 0;
  /** The busy actors. An idle actor is only its record in the replica. */
  readonly activations = new Map<ActorId, Activation>();
  #runnable = new Set<Activation>();
  /** The ids of the calls that have no reply yet. */
  readonly #calls = new Set<string>();
  #callBytes = 0;
  /** The number of the last first attempt from each caller. */
  readonly #lastAttempts = new Map<string, number>();
  /** The actors whose inboxes have changed since the last flush. */
  readonly #changedInboxes = new Set<ActorId>();
  /** The current scan of all inboxes. It finds the messages that could not be delivered when they arrived, or whose owner has failed. */
  #scan: Iterator<ActorId> | undefined;
  #needsScan = false;

  constructor(private readonly context: RuntimeContext) {}

  /** True if a call or message is being handled. */
  get isBusy(): boolean {
    return [...this.activations.values()].some(({ isIdle }) => !isIdle);
  }

  /** True if an activation remains, or if some inbox, of any owner, may have a message to deliver. */
  get needsTicks(): boolean {
    return this.activations.size > 0 || (this.context.directory.isServing && (this.#needsScan || this.#scan !== undefined));
  }

  onRequest(from: string, request: CallRequest): void {
    const { context } = this;
    const { id, attempt, actor } = request;
    if (this.#calls.has(id)) return;
    const send: QueuedCall['reply'] = (status, outcome) => context.send(from, { kind: 'reply', id, attempt, status, outcome });
    const isRetry = request.incarnation === undefined;
    // Spec rule "run: a first attempt is new to its incarnation"
    if (!isRetry && !this.#deduplicateFirstAttempt(request)) return send('unknown');
    if (!context.directory.isServing) return send('declined');

    const activation = this.#activate(actor);
    const bytes = sizeOfCall(request);
    if (
      this.#callBytes + bytes > context.maxPendingBytes ||
      activation.callBytes + bytes > MAX_PENDING_FRACTION_PER_ACTOR * context.maxPendingBytes
    ) {
      const overloaded = new OverloadedError(`too many calls are waiting for ${actor} on node ${context.self}`);
      return send(isRetry ? 'declined' : 'unlogged', encodeFailure(overloaded));
    }
    this.#calls.add(id);
    this.#callBytes += bytes;
    activation.callBytes += bytes;
    const reply: QueuedCall['reply'] = (status, outcome) => {
      this.#calls.delete(id);
      this.#callBytes -= bytes;
      activation.callBytes -= bytes;
      this.scheduleActivation(activation);
      send(status, outcome);
    };
    activation.queueCall({ request, deadline: context.scheduler.now() + request.timeoutMs, reply });
  }

  /**
   * Returns true only once for each first attempt. Its outcome may not be logged, so a duplicate that ran later could succeed after the
   * caller has been given an error.
   */
  #deduplicateFirstAttempt({ id, attempt, incarnation }: CallRequest): boolean {
    const { directory, random } = this.context;
    if (this.#lastAttempts.size >= MAX_CALLERS) {
      this.#lastAttempts.clear();
      directory.incarnation = randomHex(random, 8);
    }
    const caller = id.slice(0, CALLER_ID_CHARACTERS);
    if (incarnation !== directory.incarnation || attempt <= (this.#lastAttempts.get(caller) ?? 0)) return false;
    this.#lastAttempts.set(caller, attempt);
    return true;
  }

  onInboxChange(actor: ActorId): void {
    if (this.#changedInboxes.size < MAX_ACTIVATIONS) this.#changedInboxes.add(actor);
    this.#needsScan = true;
    this.context.scheduleFlush();
  }

  /** Called when this node may have become the owner of more actors. */
  onOwnershipChange(): void {
    this.ownerSince = this.context.replica.tables.time;
    this.#needsScan = true;
    this.context.scheduler.schedule(this.context.keepTicking);
  }

  /** Delivers an actor's messages. The code on the `skipped` hosts cannot handle them. */
  deliverInbox(actor: ActorId, skipped: readonly string[]): void {
    if (this.context.directory.isServing) this.#activate(actor).queueInboxRead(skipped);
  }

  tick(): void {
    for (const activation of this.activations.values()) if (activation.isDisposable) this.activations.delete(activation.actor);
    if (!this.context.directory.isServing) return;
    const { queues } = this.context.replica.tables;
    if (this.#scan === undefined && this.#needsScan) [this.#scan, this.#needsScan] = [queues.inboxes.recipients(), false];
    for (let i = 0; i < MAX_INBOXES_PER_TICK && this.#scan !== undefined && this.activations.size < MAX_ACTIVATIONS; i++) {
      const { done, value: actor } = this.#scan.next();
      if (done) this.#scan = undefined;
      else if (!queues.listDeliverable(actor).next().done) {
        this.#needsScan = true;
        this.#deliverInboxIfOwned(actor);
      }
    }
  }

  /** Lets an activation start its next turns in the next flush. */
  scheduleActivation(activation: Activation): void {
    this.#runnable.add(activation);
    this.context.scheduleFlush();
  }

  flush(): void {
    // A node that does not serve yet needs ticks too, because it may have become a member meanwhile.
    if (this.#changedInboxes.size > 0) this.context.keepTicking();
    for (const actor of this.#changedInboxes) this.#deliverInboxIfOwned(actor);
    this.#changedInboxes.clear();
    while (this.#runnable.size > 0) {
      const runnable = this.#runnable;
      this.#runnable = new Set();
      for (const activation of runnable) {
        activation.startTurns();
        if (activation.isDisposable && this.activations.get(activation.actor) === activation) this.activations.delete(activation.actor);
      }
    }
  }

  stop(): void {
    const reason = new RefusedError('STOPPED', `node ${this.context.self} has stopped`);
    for (const activation of this.activations.values()) activation.stop(reason);
  }

  #deliverInboxIfOwned(actor: ActorId): void {
    const { directory, self } = this.context;
    if (this.activations.size < MAX_ACTIVATIONS && !directory.isWaitingForPeers && directory.ownerOf(actor) === self)
      this.deliverInbox(actor, []);
  }

  #activate(actor: ActorId): Activation {
    let activation = this.activations.get(actor);
    if (activation === undefined) this.activations.set(actor, (activation = new Activation(this.context, this, actor)));
    this.scheduleActivation(activation);
    this.context.keepTicking();
    return activation;
  }
}
