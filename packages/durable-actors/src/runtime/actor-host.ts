import { OverloadedError, RefusedError, randomHex } from '@synod/core';
import type { ActorId } from '../actor-id.js';
import type { ActorMethod } from '../actor-kind.js';
import { failure } from '../outcome.js';
import { Activation, type ActivationRuntime, type CallWork, type HostEvent, replyTo } from './activation.js';
import { sizeOfCall } from './call-router.js';
import { CALLER_ID_CHARACTERS, type Request } from './packets.js';

/** The share of `maxPendingBytes` that one actor may use, so that a slow actor leaves capacity for the others. */
const ACTOR_SHARE = 1 / 8;
/** The number of activations at which no more inboxes are read. */
const MAX_ACTIVATIONS = 10_000;
const MAX_INBOXES_PER_TICK = 5000;
const MAX_CALLERS = 10_000;

const METRICS: Readonly<Record<HostEvent, string>> = {
  writes: 'actors.writes',
  reads: 'actors.reads',
  failures: 'actors.failures',
  conflicts: 'actors.conflicts',
  reruns: 'actors.reruns',
};

/** The part of the runtime that `ActorHost` uses. */
interface HostRuntime extends ActivationRuntime {
  flushSoon(): void;
  wake(): void;
}

/** The owner's side of a node: admits calls, finds inboxes to deliver, and schedules the activations that run both. */
export class ActorHost {
  /** Identifies this process in the records of reruns. */
  readonly processId: string;
  incarnation: string;
  /** Messages that were due by this log time may have been started by another process. */
  ownerSince = 0;
  /** The number of turns that this node has completed. */
  turns = 0;
  /** The busy actors. An idle actor is only its record in the replica. */
  readonly activations = new Map<ActorId, Activation>();
  /** For each method that has returned on this node, whether it has ever returned a promise or an Observable. */
  readonly asyncMethods = new Map<ActorMethod, boolean>();
  #runnable = new Set<Activation>();
  /** The ids of the calls that have no reply yet. */
  readonly #calls = new Set<string>();
  #callBytes = 0;
  /** The number of the last first attempt from each caller. */
  readonly #lastAttempts = new Map<string, number>();
  /** The actors whose inboxes have changed since the last flush. */
  readonly #hinted = new Set<ActorId>();
  /** The current scan of all inboxes. It finds the messages whose hint came too early, or whose owner has failed. */
  #sweep: Iterator<ActorId> | undefined;
  #needsSweep = false;

  constructor(private readonly runtime: HostRuntime) {
    this.processId = this.incarnation = randomHex(runtime.environment.random, 8);
  }

  /** True if a call or message is being handled. */
  get isBusy(): boolean {
    return [...this.activations.values()].some(({ isIdle }) => !isIdle);
  }

  /** True if an activation remains, or if some inbox, of any owner, may have a message to deliver. */
  get needsTicks(): boolean {
    return this.activations.size > 0 || (this.runtime.isServing && (this.#needsSweep || this.#sweep !== undefined));
  }

  request(from: string, request: Request): void {
    const { runtime } = this;
    const { environment } = runtime;
    const { id, attempt, actor } = request;
    if (this.#calls.has(id)) return;
    const send: CallWork['reply'] = (status, outcome) => runtime.send(from, { kind: 'reply', id, attempt, status, outcome });
    const isRetry = request.incarnation === undefined;
    // Spec rule "run: a first attempt is new to its incarnation"
    if (!isRetry && !this.#isFirstArrival(request)) return send('unknown');
    if (!runtime.isServing) return send('declined');

    const activation = this.#activate(actor);
    const bytes = sizeOfCall(request);
    const { maxPendingBytes } = environment;
    if (this.#callBytes + bytes > maxPendingBytes || activation.callBytes + bytes > ACTOR_SHARE * maxPendingBytes) {
      const overloaded = new OverloadedError(`too many calls are waiting for ${actor} on node ${environment.self}`);
      return send(isRetry ? 'declined' : 'unlogged', failure(overloaded));
    }
    this.#calls.add(id);
    this.#callBytes += bytes;
    activation.callBytes += bytes;
    const reply: CallWork['reply'] = (status, outcome) => {
      this.#calls.delete(id);
      this.#callBytes -= bytes;
      activation.callBytes -= bytes;
      this.schedule(activation);
      send(status, outcome);
    };
    const work = { request, deadline: environment.scheduler.now() + request.timeoutMs, reply };
    if (isRetry) this.#recordRerun(activation, work);
    else activation.call(work);
  }

  /**
   * Returns true only once for each first attempt. Its outcome may not be logged, so a duplicate that ran later could succeed after the
   * caller has been given an error.
   */
  #isFirstArrival({ id, attempt, incarnation }: Request): boolean {
    if (this.#lastAttempts.size >= MAX_CALLERS) {
      this.#lastAttempts.clear();
      this.incarnation = randomHex(this.runtime.environment.random, 8);
    }
    const caller = id.slice(0, CALLER_ID_CHARACTERS);
    if (incarnation !== this.incarnation || attempt <= (this.#lastAttempts.get(caller) ?? 0)) return false;
    this.#lastAttempts.set(caller, attempt);
    return true;
  }

  /** Runs a retried call only once the log has recorded that, and only if it has no outcome yet. */
  #recordRerun(activation: Activation, work: CallWork): void {
    const { store, environment } = this.runtime;
    const { id, expiresAt, actor, method } = work.request;
    // Code that cannot run the call must not use up one of its reruns.
    const obstacle = activation.obstacleTo(method, environment.replica.tables.actors.get(actor).state);
    if (obstacle !== undefined) return work.reply('unsupported', failure(obstacle));
    this.count('reruns');
    store.submit({ kind: 'rerunCall', call: { id, expiresAt }, host: this.processId }, (end) => {
      if (end instanceof Error || end[0] !== 'done') return replyTo(work, end);
      activation.call(work);
      this.schedule(activation);
    });
  }

  /** Notes that an inbox has changed. The next flush delivers it. */
  deliverable(actor: ActorId): void {
    this.#needsSweep = true;
    if (this.runtime.isServing && this.#hinted.size < MAX_ACTIVATIONS) this.#hinted.add(actor);
  }

  /** Delivers an inbox that the code on the `skipped` hosts cannot handle. */
  drain(actor: ActorId, skipped: readonly string[]): void {
    if (this.runtime.isServing) this.#activate(actor).drain(skipped);
  }

  /** Called when this node may have become the owner of more actors. */
  tookOver(): void {
    this.ownerSince = this.runtime.environment.replica.tables.time;
    this.#needsSweep = true;
  }

  tick(): void {
    for (const activation of this.activations.values()) if (activation.isDisposable) this.activations.delete(activation.actor);
    if (!this.runtime.isServing) return;
    const { mailboxes } = this.runtime.environment.replica.tables;
    if (this.#sweep === undefined && this.#needsSweep) [this.#sweep, this.#needsSweep] = [mailboxes.inboxes.actors(), false];
    for (let i = 0; i < MAX_INBOXES_PER_TICK && this.#sweep !== undefined && this.activations.size < MAX_ACTIVATIONS; i++) {
      const { done, value: actor } = this.#sweep.next();
      if (done) this.#sweep = undefined;
      else if (!mailboxes.deliverable(actor).next().done) {
        this.#needsSweep = true;
        this.#drainIfOwned(actor);
      }
    }
  }

  /** Calls `activation.step` soon. Methods thus never run inside a callback of the log. */
  schedule(activation: Activation): void {
    this.#runnable.add(activation);
    this.runtime.flushSoon();
  }

  flush(): void {
    for (const actor of this.#hinted) this.#drainIfOwned(actor);
    this.#hinted.clear();
    const runnable = this.#runnable;
    this.#runnable = new Set();
    for (const activation of runnable) {
      activation.step();
      if (activation.isDisposable && this.activations.get(activation.actor) === activation) this.activations.delete(activation.actor);
    }
  }

  count(event: HostEvent): void {
    if (event === 'writes' || event === 'reads') this.turns++;
    this.runtime.environment.meter?.count(METRICS[event]);
  }

  stop(): void {
    const reason = new RefusedError('STOPPED', `node ${this.runtime.environment.self} has stopped`);
    for (const activation of this.activations.values()) activation.stop(reason);
  }

  #drainIfOwned(actor: ActorId): void {
    const { directory, environment } = this.runtime;
    if (this.activations.size < MAX_ACTIVATIONS && !directory.isSettling && directory.ownerOf(actor) === environment.self)
      this.drain(actor, []);
  }

  #activate(actor: ActorId): Activation {
    let activation = this.activations.get(actor);
    if (activation === undefined) this.activations.set(actor, (activation = new Activation(this.runtime, actor)));
    this.schedule(activation);
    this.runtime.wake();
    return activation;
  }
}
