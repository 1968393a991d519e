import { OverloadedError, RefusedError, randomHex, UnknownOutcomeError } from '@synod/core';
import type { Subscription } from 'rxjs';
import { type ActorId, kindOf } from '../actor-id.js';
import type { Settings } from '../options.js';
import { failure, type Outcome } from '../outcome.js';
import type { Token } from '../store/commands.js';
import { Activation, type ActivationHost, type CallWork, expired, noSuchMethod } from './activation.js';
import { sizeOfCall } from './call-router.js';
import type { Environment } from './environment.js';
import type { HostDirectory } from './host-directory.js';
import { CALLER_ID_CHARACTERS, type Handoff, type Reply, type Request } from './packets.js';
import type { StoreClient } from './store-client.js';

/** The facilities of the node that the host needs. */
export interface HostPort {
  readonly environment: Environment;
  readonly settings: Settings;
  readonly directory: HostDirectory;
  readonly store: StoreClient;
  readonly isServing: boolean;
  send(node: string, item: Reply | Handoff): void;
  /** Calls `flush` after the current synchronous code. */
  flushSoon(): void;
  /** Checks that this node can still reach the log. */
  checkHealth(): void;
}

const MAX_CALL_BYTES = 128 * 1024 * 1024;
/** Max memory of the calls that wait for one actor, so that a slow actor leaves capacity for the others. */
const MAX_CALL_BYTES_PER_ACTOR = 16 * 1024 * 1024;
const MAX_CACHED_BYTES = 64 * 1024 * 1024;
/** The approximate memory that an activation needs besides its state. */
const ACTIVATION_OVERHEAD_BYTES = 1024;
/** The number of busy actors at which no more inboxes are loaded. */
const MAX_BUSY_ACTORS = 10_000;
const MAX_INBOXES_PER_TICK = 5000;
const MAX_CALLERS = 10_000;

/** The owner's side of a node: admits calls, finds inboxes to deliver, and caches the activations that run both. */
export class ActorHost implements ActivationHost {
  readonly environment: Environment;
  readonly settings: Settings;
  readonly store: StoreClient;
  readonly processId: string;
  incarnation: string;
  ownerSince = 0;
  /** The number of turns that this node has completed. */
  turns = 0;
  readonly #activations = new Map<ActorId, Activation>();
  readonly #busy = new Set<Activation>();
  readonly #runnable = new Set<Activation>();
  /** The ids of the calls that have no reply yet. */
  readonly #calls = new Set<string>();
  /** The number of the last first attempt from each caller. */
  readonly #lastAttempts = new Map<string, number>();
  /** The actors whose inboxes have changed since the last flush. */
  readonly #hinted = new Set<ActorId>();
  /** The current scan of all inboxes. It finds the messages whose hint came too early, or whose owner has failed. */
  #sweep: Iterator<ActorId | undefined> | undefined;
  #needsSweep = false;
  #callBytes = 0;
  #cachedBytes = 0;
  #eviction: Subscription | undefined;

  constructor(private readonly port: HostPort) {
    ({ environment: this.environment, settings: this.settings, store: this.store } = port);
    this.processId = this.incarnation = randomHex(this.environment.random, 8);
  }

  get activations(): number {
    return this.#activations.size;
  }

  /** True if a call or message is being handled. */
  get isBusy(): boolean {
    return this.#busy.size + this.#calls.size + this.#hinted.size > 0;
  }

  /** True if some inbox, of any owner, may have a message to deliver. */
  get hasBacklog(): boolean {
    return this.port.isServing && (this.#needsSweep || this.#sweep !== undefined);
  }

  // ── calls ──────────────────────────────────────────────────────────────────────────────────────────────────────────

  request(from: string, request: Request): void {
    const { id, attempt, actor, method } = request;
    if (this.#calls.has(id)) return;
    const reply = (status: Reply['status'], outcome: Outcome): void =>
      this.port.send(from, { kind: 'reply', id, attempt, status, outcome });
    const isRetry = request.incarnation === undefined;
    // Spec rule "run: a first attempt is new to its incarnation"
    if (!isRetry && !this.#isFirstArrival(request)) return reply('unknown', '');
    if (!this.port.isServing) return reply('declined', failure(new RefusedError('UNAVAILABLE', `${this.environment.self} runs no actors`)));
    if (!this.settings.kinds.get(kindOf(actor))?.methods.has(method)) return reply('unsupported', failure(noSuchMethod(actor, method)));

    const bytes = sizeOfCall(request);
    const waitingBytes = this.#activations.get(actor)?.callBytes ?? 0;
    if (this.#callBytes + bytes > MAX_CALL_BYTES || waitingBytes + bytes > MAX_CALL_BYTES_PER_ACTOR) {
      const overloaded = new OverloadedError(`too many calls are waiting for ${actor} on node ${this.environment.self}`);
      return reply(isRetry ? 'declined' : 'unlogged', failure(overloaded));
    }
    const activation = this.#activate(actor);
    const account = (sign: 1 | -1): void => {
      this.#callBytes += sign * bytes;
      activation.callBytes += sign * bytes;
    };
    this.#calls.add(id);
    account(1);
    const work: CallWork = {
      type: 'call',
      invocation: request,
      deadline: this.environment.scheduler.now() + request.timeoutMs,
      reply: (status, outcome) => {
        this.#calls.delete(id);
        account(-1);
        reply(status, outcome);
      },
    };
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
      this.incarnation = randomHex(this.environment.random, 8);
    }
    const caller = id.slice(0, CALLER_ID_CHARACTERS);
    if (incarnation !== this.incarnation || attempt <= (this.#lastAttempts.get(caller) ?? 0)) return false;
    this.#lastAttempts.set(caller, attempt);
    return true;
  }

  /** Runs a retried call only once the log has recorded that, and only if it has no outcome yet. */
  #recordRerun(activation: Activation, work: CallWork): void {
    this.count('reruns');
    this.store.submit(
      { kind: 'rerunCall', call: work.invocation, host: this.processId },
      (verdict) => {
        if (verdict[0] === 'done') activation.call(work);
        else if (verdict[0] === 'settled') work.reply('logged', verdict[2]);
        else work.reply('declined', expired());
        this.schedule(activation);
      },
      (error) => {
        this.storeFailed(error);
        work.reply('unknown', '');
        this.schedule(activation);
      },
    );
  }

  // ── messages ───────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Notes that an inbox has changed. The next flush delivers it. */
  deliverable(actor: ActorId): void {
    this.#needsSweep = true;
    if (this.port.isServing && this.#hinted.size < MAX_BUSY_ACTORS) this.#hinted.add(actor);
  }

  handedOff({ actor, skipped }: Handoff): void {
    if (this.port.isServing) this.#activate(actor).drain(skipped);
  }

  handOff(actor: ActorId, before: readonly string[]): boolean {
    const skipped = [...before, this.environment.self];
    const next = this.port.directory.ownerOf(actor, skipped);
    if (next !== undefined) this.port.send(next, { kind: 'handoff', actor, skipped });
    return next !== undefined;
  }

  /** Called when this node may have become the owner of more actors. */
  tookOver(): void {
    this.ownerSince = this.environment.replica?.time ?? 0;
    this.#needsSweep = true;
  }

  tick(): void {
    if (!this.hasBacklog) return;
    if (this.#sweep === undefined) this.#needsSweep = false;
    this.#sweep ??= this.environment.replica?.backlog();
    for (let i = 0; i < MAX_INBOXES_PER_TICK && this.#sweep !== undefined && this.#busy.size < MAX_BUSY_ACTORS; i++) {
      const { done, value: actor } = this.#sweep.next();
      if (done) this.#sweep = undefined;
      if (actor === undefined) continue;
      this.#needsSweep = true;
      if (!this.#activations.get(actor)?.isDelivering) this.#drainIfOwned(actor);
    }
  }

  #drainIfOwned(actor: ActorId): void {
    const { directory } = this.port;
    if (this.#busy.size >= MAX_BUSY_ACTORS || directory.isSettling) return;
    if (directory.ownerOf(actor) === this.environment.self) this.#activate(actor).drain([]);
  }

  // ── activations ────────────────────────────────────────────────────────────────────────────────────────────────────

  schedule(activation: Activation): void {
    this.#runnable.add(activation);
    this.port.flushSoon();
  }

  flush(): void {
    for (const actor of this.#hinted) this.#drainIfOwned(actor);
    this.#hinted.clear();
    if (this.#runnable.size === 0) return;
    const runnable = [...this.#runnable];
    const now = this.environment.scheduler.now();
    this.#runnable.clear();
    for (const activation of runnable) {
      activation.step();
      if (activation.isIdle && activation.callBytes === 0 && this.#busy.delete(activation)) this.#cache(activation, now);
    }
  }

  /** Drops the cached state of an actor that another host has changed. The compare-and-set would notice too, but only after a turn. */
  committed(actor: ActorId, token: Token): void {
    const activation = this.#activations.get(actor);
    if (activation?.isOutdatedBy(token)) this.#evict(activation);
  }

  restored(): void {
    for (const activation of this.#activations.values()) this.#evict(activation);
    this.tookOver();
  }

  count(event: Parameters<ActivationHost['count']>[0]): void {
    if (event === 'writes' || event === 'reads') this.turns++;
    this.environment.meter?.count(METRICS[event]);
  }

  storeFailed(error: Error): Outcome | undefined {
    if (error instanceof UnknownOutcomeError || (error as RefusedError).code === 'UNAVAILABLE') this.port.checkHealth();
    return error instanceof RefusedError ? failure(error) : undefined;
  }

  stop(): void {
    const reason = new RefusedError('STOPPED', `node ${this.environment.self} has stopped`);
    this.#eviction?.unsubscribe();
    for (const activation of this.#busy) activation.abandon(reason);
  }

  #activate(actor: ActorId): Activation {
    let activation = this.#activations.get(actor);
    if (activation === undefined)
      this.#activations.set(actor, (activation = new Activation(this, actor, this.settings.kinds.get(kindOf(actor)))));
    this.#busy.add(activation);
    return activation;
  }

  #cache(activation: Activation, now: number): void {
    const bytes = ACTIVATION_OVERHEAD_BYTES + activation.actor.length + activation.stateBytes;
    this.#cachedBytes += bytes - activation.cachedBytes;
    activation.cachedBytes = bytes;
    activation.lastUsedAt = now;
    if (this.#cachedBytes > MAX_CACHED_BYTES) this.#evict(activation);
    else if (this.#eviction === undefined) this.#scheduleEviction();
  }

  #scheduleEviction(): void {
    const { scheduler } = this.environment;
    const { idleTimeout } = this.settings;
    this.#eviction = scheduler.schedule(() => {
      const usedBy = scheduler.now() - idleTimeout;
      for (const activation of this.#activations.values()) if (activation.lastUsedAt <= usedBy) this.#evict(activation);
      this.#eviction = undefined;
      if (this.#activations.size > 0) this.#scheduleEviction();
    }, idleTimeout / 2);
  }

  #evict(activation: Activation): void {
    if (this.#busy.has(activation)) return;
    this.#activations.delete(activation.actor);
    this.#cachedBytes -= activation.cachedBytes;
  }
}

const METRICS = {
  writes: 'actors.writes',
  reads: 'actors.reads',
  failures: 'actors.failures',
  conflicts: 'actors.conflicts',
  reruns: 'actors.reruns',
};
