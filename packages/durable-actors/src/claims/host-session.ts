import { catchError, EMPTY, ignoreElements, type Observable } from 'rxjs';
import { abortGraceMs, Lease } from '../context/lease.js';
import { type RuntimeContext, TICK_MS } from '../context/runtime-context.js';
import type { Session } from '../context/store-client.js';
import { maxJsonBytes } from '../encoding/format.js';
import type { SessionOperation } from '../store/commands.js';
import type { SessionRecord } from '../store/host-table.js';

/** The interval at which a host with claims writes. It is shorter than the silence after which other hosts bypass it. */
const RENEW_INTERVAL_MS = 3 * TICK_MS;
/** The time for which a host may leave a message unclaimed, and write nothing, before it is bypassed. */
const BYPASS_TICKS = 6;
/** The time for which a host may write without seeing that in its replica, or read without a result, before it takes no more work. */
const STALL_TICKS = 10;
export const STALL_TIMEOUT_MS = STALL_TICKS * TICK_MS;
/**
 * The fraction of its lease for which a host keeps renewing without any result. If it can send but not receive, further renewals would only
 * keep its actors from the other hosts.
 */
const UNCONFIRMED_LEASE_FRACTION = 1 / 4;
/** Max time for which a stopping node waits for the log to record that. Otherwise its peers bypass it when they next have work. */
const LEAVE_TIMEOUT_MS = 500;

export interface SessionListener {
  /** The session has ended, so all turns must be abandoned. `blockedMs` is defined if a blocked event loop was the cause. */
  onEnd(blockedMs: number | undefined): void;
  /** The host's commands do not reach its replica, or its reads do not end, so work without a claim must move elsewhere. */
  onStall(): void;
}

/** One session of this host in the store: joins it, keeps its lease, and ends it before the store does. */
export class HostSession implements Session {
  readonly id: string;
  readonly lease: Lease;
  claims = 0;
  grantedClaims = 0;
  #phase: 'joining' | 'joined' | 'retired' | 'ended' = 'joining';
  readonly #number: number;
  #lastClaimId = 0;
  /** A replica that has applied this many commands includes the `join`. */
  #joinCommands = Number.POSITIVE_INFINITY;
  /** A replica that has applied this many commands includes all confirmed ones. */
  #confirmedCommands = 0;
  #seenCommands = 0;
  #seenBarriers = 0;
  #stalledTicks = 0;
  /** The time of the first renewal since a command last had a result, or a renewal failed. */
  #unconfirmedSince: number | undefined;
  #pendingRenewals = 0;
  #lastRenewalAt = Number.NEGATIVE_INFINITY;
  #lastTickAt = 0;
  /** The last time at which this process resumed after it was blocked while it had claims. */
  #blockedAt = Number.NEGATIVE_INFINITY;
  #blockedMs = 0;
  /** The session that the next `join` acquits. */
  #acquits: string | undefined;
  #canRejoinAt = Number.NEGATIVE_INFINITY;
  /** By session, the hosts that leave messages waiting: the number of their commands, and the ticks since it changed. */
  #silent = new Map<string, { readonly commands: number; readonly ticks: number }>();

  /** Joins the store, whose local replica must be current. */
  constructor(
    private readonly context: RuntimeContext,
    private readonly listener: SessionListener,
    previous: HostSession | undefined,
  ) {
    const { self, store, replica, directory, options, scheduler } = context;
    this.#number = previous === undefined ? 0 : previous.#number + 1;
    this.#acquits = previous === undefined ? undefined : previous.#acquits;
    this.id = `${directory.processId}.${this.#number}`;
    this.lease = new Lease(scheduler, options.leaseTimeout, context.suspendedTime);
    store.useSession(this);
    const replaces = replica.tables.hosts.sessionOn(self)?.id;
    const [{ code, leaseTimeout: leaseMs }, { capacityBytes }] = [options, store];
    const join = { kind: 'join', node: self, code, leaseMs, capacityBytes, replaces, acquits: this.#acquits } as const;
    store.queueOperation(join, maxJsonBytes(self.length), (result, appliedCommands) => {
      if (result !== 'done') return this.end();
      this.#joinCommands = Math.min(this.#joinCommands, appliedCommands);
      if (this.#phase !== 'ended') this.#acquits = undefined;
    });
  }

  /** `joined` means that the local replica shows the session. */
  get phase(): 'joining' | 'joined' | 'retired' | 'ended' {
    return this.#phase;
  }

  /** True once another session may begin. Its `join` releases the claims of this one, whose aborted methods need time to end. */
  get canRejoin(): boolean {
    return this.#phase === 'ended' && this.context.scheduler.now() >= this.#canRejoinAt;
  }

  get needsTicks(): boolean {
    return this.#phase !== 'ended' && (this.claims > 0 || this.#record?.status !== 'active');
  }

  get #record(): SessionRecord | undefined {
    return this.context.replica.tables.hosts.sessions.get(this.id);
  }

  addClaim(): number {
    if (this.claims++ === 0) this.#lastTickAt = this.context.scheduler.now();
    return ++this.#lastClaimId;
  }

  onCommandResult(sentAt: number, appliedCommands: number, hasSession: boolean): void {
    this.#confirmedCommands = Math.max(this.#confirmedCommands, appliedCommands);
    this.#unconfirmedSince = undefined;
    // Spec rule "renew: the session is live"
    if (hasSession) this.lease.renew(sentAt);
    else this.end();
  }

  /** Follows the session's record in the local replica. */
  checkReplica(): void {
    const { appliedCommands } = this.context.replica.tables;
    if (this.#record !== undefined) {
      this.#joinCommands = Math.min(this.#joinCommands, appliedCommands);
      if (this.#phase === 'joining') this.#phase = 'joined';
    } else if (appliedCommands >= this.#joinCommands) this.end();
  }

  /** Gives up the ownership of all messages. The claims remain. */
  retire(): void {
    if (this.#phase === 'retired' || this.#phase === 'ended') return;
    this.#phase = 'retired';
    this.#send({ kind: 'retire' });
  }

  /** Ends the session, and releases its claims without blaming their turns. No method may be running. */
  leave$(): Observable<never> {
    if (this.#phase === 'ended') return EMPTY;
    const left$ = this.context.store.submit$([{ kind: 'leave' }], { deadline: LEAVE_TIMEOUT_MS }, this.id);
    this.end();
    return left$.pipe(
      ignoreElements(),
      catchError(() => EMPTY),
    );
  }

  /** Gives up the session. The store removes it when its lease expires, or at the next `join`. */
  end(): void {
    if (this.#phase === 'ended') return;
    const { store, scheduler, options } = this.context;
    this.#phase = 'ended';
    this.#checkResponsiveness();
    // A process that kept running has lost the log, which is not the fault of its turns.
    const wasBlocked = scheduler.now() - this.#blockedAt <= this.lease.durationMs;
    if (this.claims > 0) this.#acquits = wasBlocked ? undefined : this.id;
    if (this.grantedClaims > 0) this.#canRejoinAt = scheduler.now() + abortGraceMs(options.leaseTimeout);
    store.useSession(undefined);
    this.listener.onEnd(wasBlocked ? this.#blockedMs : undefined);
  }

  /** `awaited` are the other nodes that own a message for an actor that they have not claimed. */
  tick(awaited: ReadonlySet<string>, hasUnclaimedWork: boolean): void {
    this.#checkResponsiveness();
    this.checkReplica();
    if (this.grantedClaims > 0 && !this.lease.isValid) this.#onLapse();
    if (this.#phase === 'ended' || this.#phase === 'joining') return;
    this.#detectStall();
    this.#bypassSilentHosts(awaited);

    const { scheduler, directory } = this.context;
    const resumes = this.#record?.status === 'bypassed' && directory.isServing;
    const lastWriteAt = resumes ? this.#lastRenewalAt : Math.max(this.#lastRenewalAt, this.lease.renewedAt);
    if (!(resumes || hasUnclaimedWork || this.claims > 0) || scheduler.now() < lastWriteAt + RENEW_INTERVAL_MS - TICK_MS / 2) return;
    this.#renew(resumes ? 'resume' : 'renew');
  }

  #renew(kind: 'resume' | 'renew'): void {
    const now = this.context.scheduler.now();
    const { durationMs } = this.lease;
    if (now - (this.#unconfirmedSince ??= now) > UNCONFIRMED_LEASE_FRACTION * durationMs) return;
    // Overlapping renewals keep the lease on a slow log. Behind those of a whole lease, another one would be confirmed too late.
    if (this.#pendingRenewals >= durationMs / RENEW_INTERVAL_MS) return;
    this.#lastRenewalAt = now;
    this.#pendingRenewals++;
    this.context.store.queueOperation({ kind }, maxJsonBytes(0), () => {
      this.#pendingRenewals--;
      this.#unconfirmedSince = undefined;
    });
  }

  /** The store ends a session only for the sake of another one, so the only member keeps its claims. */
  #onLapse(): void {
    // Spec rule "lapse: the host has aborted its turns"
    if (!this.context.store.isOnlyMember) this.end();
  }

  #checkResponsiveness(): void {
    const { scheduler, options } = this.context;
    const now = scheduler.now();
    const elapsedMs = now - this.#lastTickAt;
    if (this.claims > 0 && elapsedMs > TICK_MS + abortGraceMs(options.leaseTimeout)) [this.#blockedAt, this.#blockedMs] = [now, elapsedMs];
    this.#lastTickAt = now;
  }

  /** True from `onStall` until a write or read makes progress. */
  get isStalled(): boolean {
    return this.phase === 'joined' && this.#stalledTicks >= STALL_TICKS - 1;
  }

  #detectStall(): void {
    const { store, replica } = this.context;
    const commands = this.#record?.commands ?? 0;
    const isWriting = store.pendingOperations > 0 || replica.tables.appliedCommands < this.#confirmedCommands;
    const { started, ended } = store.barrierCounts;
    const isStalled = isWriting ? commands === this.#seenCommands : started > ended && ended === this.#seenBarriers;
    this.#stalledTicks = isStalled ? this.#stalledTicks + 1 : 0;
    [this.#seenCommands, this.#seenBarriers] = [commands, ended];
    if (this.#stalledTicks % STALL_TICKS === STALL_TICKS - 1) this.listener.onStall();
  }

  #bypassSilentHosts(awaited: ReadonlySet<string>): void {
    const before = this.#silent;
    this.#silent = new Map();
    const { replica, store } = this.context;
    for (const { id, node, commands, status } of replica.tables.hosts.sessions.values()) {
      // The session of a removed node would otherwise stay active, and let the only member's lease expire.
      const isLeftOver = store.isOnlyMember && id !== this.id && status === 'active';
      if (!awaited.has(node) && !isLeftOver) continue;
      const last = before.get(id);
      const ticks = last?.commands === commands ? last.ticks + 1 : 0;
      if (ticks < BYPASS_TICKS) this.#silent.set(id, { commands, ticks });
      else this.#send({ kind: 'bypass', session: id, commands });
    }
  }

  /** Ignores the result: the effect shows in the replica, or else the operation is sent again. */
  #send(operation: SessionOperation): void {
    this.context.store.queueOperation(operation, maxJsonBytes(0), () => {});
  }
}
