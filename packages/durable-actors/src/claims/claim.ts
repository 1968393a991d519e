import { RefusedError } from '@synod/core';
import { type RuntimeContext, TICK_MS } from '../context/runtime-context.js';
import type { Session } from '../context/store-client.js';
import type { ActorId } from '../encoding/actor-id.js';
import { maxJsonBytes } from '../encoding/format.js';
import type { ClaimRequest, Commit, KeyUse, TaskFence } from '../store/commands.js';
import { reservedTurnId } from '../store/idempotency-rules.js';
import { invocationOf, isCall, type Work } from '../turns/work-queue.js';

/** An upper bound on the characters that a turn adds to a claim, apart from its id and key. */
const TURN_OVERHEAD_CHARACTERS = 8;

const claimedTurnOf = (work: Work): ClaimRequest['turns'][number] & { readonly key?: string } => {
  if (!isCall(work)) return { id: work.id, key: work.key };
  const { id, expiresAt } = work.request;
  return work.idempotency === undefined ? { id, expiresAt } : { id, expiresAt, idempotency: work.idempotency };
};

export interface ClaimListener {
  onConfirm(): void;
  /** The claim was not made. */
  onRefusal(error: RefusedError | undefined): void;
}

/**
 * This host's claim on an actor, from its request to its release. While the store has version 1, there are no sessions. A read barrier then
 * stands in for the grant, which ensures recent state, but not that the turn runs alone.
 */
export class Claim {
  /** The ids of the turns that the claim names, and that have not run yet. Once there are none, it may be kept for further turns. */
  readonly turns: Set<string>;
  readonly isForMessages: boolean;
  /** True if no turn may start under the claim but those that it names. */
  isClosing: boolean;
  /** True if an async turn has ended since the last tick. */
  isInUse = false;
  /** The number of its turns without effects whose outcomes are being confirmed. */
  reads = 0;
  startedTask: TaskFence | undefined;
  /** True if its turn began before the claim, in version 1 of the store. Another commit may have reached the actor since. */
  isAdopted = false;
  /** The idempotency keys whose turns have started under this claim. The replica may not show their outcomes yet. */
  #startedKeys: Set<string> | undefined;
  readonly #session: Session | undefined;
  readonly #id: number;
  #phase: 'requested' | 'withdrawn' | 'queued' | 'granted' | 'releasing' = 'requested';

  /** Requests a claim for either calls or messages, which are blamed for `crashes` lost sessions. */
  constructor(
    private readonly context: RuntimeContext,
    private readonly actor: ActorId,
    work: readonly Work[],
    readonly crashes: number,
    private readonly listener: ClaimListener,
  ) {
    const { store, replica } = context;
    this.turns = new Set(work.map((each) => invocationOf(each).id));
    this.isForMessages = !work.some(isCall);
    this.#session = store.session;
    this.#id = this.#session?.addClaim() ?? 0;
    this.isClosing = this.#session === undefined;
    if (this.#session === undefined) {
      store.queueReadBarrier((isCurrent) => (isCurrent && replica.tables.version === 1 ? this.#onConfirm() : this.#onRefusal(undefined)));
      return;
    }
    const turns = work.map(claimedTurnOf);
    const characters = turns.reduce((sum, { id, key = '' }) => sum + TURN_OVERHEAD_CHARACTERS + id.length + key.length, actor.length);
    store.queueOperation({ kind: 'claim', id: this.#id, actor, turns, crashes }, maxJsonBytes(characters), (result) => {
      if (this.#phase !== 'requested' && this.#phase !== 'withdrawn') return;
      if (result === 'done') this.#onConfirm();
      else if (result instanceof RefusedError) this.#onRefusal(result);
      // The session has ended, or the claim may still arrive, and would then never be released.
      else this.#session?.end();
    });
  }

  get isRequested(): boolean {
    return this.#phase === 'requested';
  }

  get isGranted(): boolean {
    return this.#phase === 'granted';
  }

  /** True if the log keeps other hosts away from the actor. */
  get isExclusive(): boolean {
    return this.#session !== undefined;
  }

  /** True if a turn may start now. */
  get isValid(): boolean {
    // Spec rule "start: the claim belongs to the current session"
    return this.#session === undefined || this.#session.lease.isValid;
  }

  /** True if the local replica shows that the claim holds the actor. */
  get isHolder(): boolean {
    return this.context.replica.tables.hosts.isHolder(this.actor, this.#session?.id, this.#id);
  }

  /** Stops waiting for the result of the request, which may be lost, if the local replica shows that the claim holds the actor. */
  checkReplica(): void {
    if (this.isRequested && this.isExclusive && this.isHolder) this.#onConfirm();
  }

  /** Returns true if the claim is granted now. The local replica then has the actor's current state. */
  tryGrant(): boolean {
    // Spec rule "grant: the replica shows the claim first"
    if (this.#phase !== 'queued' || (this.isExclusive && !(this.isHolder && this.isValid))) return false;
    this.#phase = 'granted';
    if (this.#session !== undefined) this.#session.grantedClaims++;
    return true;
  }

  /** Calls `onEnd(true)` once the log has shown that the claim still holds. Unlike a read barrier, this needs no current replica. */
  confirm(onEnd: (holds: boolean) => void): void {
    // Only its release or the end of its session removes a claim.
    const hasSession = (): boolean => this.#session === this.context.store.session;
    this.context.store.queueOperation({ kind: 'renew' }, maxJsonBytes(0), (result) => onEnd(result === 'done' && hasSession()));
  }

  /** Returns the id under which the turn of a reserved key may start, but only once. Otherwise the call needs a new claim. */
  takeTurnId(key: KeyUse): string | undefined {
    if (this.#startedKeys?.has(key.id)) return undefined;
    (this.#startedKeys ??= new Set()).add(key.id);
    return reservedTurnId(this.context.replica.tables, key);
  }

  /** Records a start of the claimed task, which ends the effects of its earlier starts. */
  startTask(fence: TaskFence, onEnd: (isCurrent: boolean) => void): void {
    const { actor } = this;
    const bytes = maxJsonBytes(actor.length + fence.key.length);
    this.context.store.queueOperation({ kind: 'startTask', actor, claim: this.#id, fence }, bytes, (result) => {
      this.startedTask = result === 'done' ? fence : undefined;
      onEnd(result === 'done');
    });
  }

  /** Returns the fields that tie a commit to this claim. If it `releases` the claim, pass its result to `onReleasingCommitEnd`. */
  commitFields(isExclusive: boolean, releases: boolean): Pick<Commit, 'claim' | 'isExclusive' | 'releases'> {
    if (this.#session === undefined) return {};
    if (releases) this.#beginRelease();
    return { claim: this.#id, isExclusive: (isExclusive && !this.isAdopted) || undefined, releases: releases || undefined };
  }

  onReleasingCommitEnd(wasExecuted: boolean): void {
    if (!wasExecuted) this.#sendRelease();
    else if (this.#session !== undefined) this.#session.claims--;
  }

  /** Releases the claim with an operation of its own. */
  release(): void {
    // The release must not overtake the request.
    if (this.#phase === 'requested') return void (this.#phase = 'withdrawn');
    this.#beginRelease();
    this.#sendRelease();
  }

  #onConfirm(): void {
    if (this.#phase === 'withdrawn') return this.#sendRelease();
    this.#phase = 'queued';
    this.#session?.lease.addClaim(this.crashes);
    this.listener.onConfirm();
  }

  #onRefusal(error: RefusedError | undefined): void {
    if (this.#session !== undefined) this.#session.claims--;
    if (this.#phase === 'requested') this.listener.onRefusal(error);
  }

  #beginRelease(): void {
    if (this.#session !== undefined && this.isGranted) this.#session.grantedClaims--;
    this.#session?.lease.removeClaim(this.crashes);
    this.#phase = 'releasing';
  }

  #sendRelease(): void {
    const { store, scheduler } = this.context;
    const session = this.#session;
    if (session === undefined || session !== store.session) return;
    store.queueOperation({ kind: 'release', actor: this.actor, claim: this.#id }, maxJsonBytes(this.actor.length), (result) => {
      if (result === 'done') session.claims--;
      else scheduler.schedule(() => this.#sendRelease(), TICK_MS);
    });
  }
}
