import { MemoryFullError, OverloadedError, type QueryOptions, RefusedError, type SubmitOptions } from '@synod/core';
import { concatMap, first, interval, type Observable, of, type Subscription, take } from 'rxjs';
import { batchesOf } from '../encoding/batches.js';
import { operationField } from '../store/command-codec.js';
import { type CommandResult, isAllowedWhenFull, type Operation, type OperationResult } from '../store/commands.js';
import type { Answer, Query } from '../store/queries.js';
import { ClaimClock } from './claim-clock.js';
import type { Environment } from './environment.js';
import type { Lease } from './lease.js';
import { WriteBacklog } from './write-backlog.js';

const READ_BARRIER_TIMEOUT_MS = 2000;
const MIN_COMMAND_TIMEOUT_MS = 5000;
/** Holding requests back pays off only if this many have recently been pending at the same time. */
const MIN_REQUESTS_TO_LINGER = 16;
/** The fraction of the recently pending requests at which a batch is sent without further delay. */
const FULL_BATCH_FRACTION = 0.8;
const MAX_LINGER_MS = 5;
/** The interval at which a replica that lags behind another one is checked again. */
const CATCH_UP_POLL_MS = 10;
/** The size by which the result of an operation may exceed the operation, as the message of a refusal does. */
const RESULT_OVERHEAD_BYTES = 300;

/** Replaces the log's error, which says "this node" and names an option that actors lack. The caller may be on another node. */
const memoryRefusalOf = (host: string): OverloadedError =>
  new OverloadedError(`node ${host} is almost out of memory. Delete actors, or raise the memory budget (docs/performance.md)`);

/** This host's session, as its commands and claims use it. */
export interface Session {
  readonly id: string;
  readonly lease: Lease;
  /** The number of claims that the store may have. */
  claims: number;
  /** The number of claims under which turns may run. */
  grantedClaims: number;
  /** Counts a new claim, and returns its id. */
  addClaim(): number;
  onCommandResult(sentAt: number, appliedCommands: number, hasSession: boolean): void;
  end(): void;
}

interface QueuedOperation {
  readonly operation: Operation;
  readonly bytes: number;
  /** `appliedCommands` counts the commands up to the operation's own, or is 0 after an error. */
  onEnd(result: OperationResult | Error, appliedCommands: number): void;
}

/** Typed access to the replicated store, and an estimate of its log time. The operations of one flush share a log command. */
export class StoreClient {
  /** The number of operations that are queued or in flight. */
  pendingOperations = 0;
  /** The number of read barriers that have been sent, and of those that have ended. */
  readonly barrierCounts = { started: 0, ended: 0 };
  /** The log position that the outcomes of this node's calls reflect. Other nodes have committed them, so the log's client lacks it. */
  callPosition = 0;
  members: readonly string[] = [];
  readonly claimClock: ClaimClock;
  readonly backlog: WriteBacklog;
  #session: Session | undefined;
  /** The difference between log time and this machine's wall clock, when last observed. */
  #offsetMs = 0;
  #operations: QueuedOperation[] = [];
  #readBarriers: ((isCurrent: boolean) => void)[] = [];
  /** The number of operations and read barriers that have been sent and have not ended. */
  #inFlight = 0;
  /** A decaying maximum of the number that are queued or in flight. */
  #recentlyPending = 0;
  #roundTripMs = 0;
  #lingerTimer: Subscription | undefined;
  #isCheckingHealth = false;

  /** `onHealth` receives whether a read has reached a quorum and found the local replica current. */
  constructor(
    private readonly environment: Environment,
    private readonly scheduleFlush: () => void,
    private readonly onHealth: (isHealthy: boolean) => void,
  ) {
    this.claimClock = new ClaimClock(environment);
    this.backlog = new WriteBacklog(environment.scheduler);
  }

  /** This node's own limit. */
  get capacityBytes(): number {
    const { options, replica } = this.environment;
    return replica.onDisk?.isInMemory() === false ? options.maxBytesOnDisk : options.maxStoredBytes;
  }

  /** The smallest limit among the members, because each of them stores everything. */
  get maxStoredBytes(): number {
    const { replica, self } = this.environment;
    let limit = this.capacityBytes;
    for (const [node, bytes] of replica.tables.hosts.capacities)
      if (bytes < limit && node !== self && this.members.includes(node)) limit = bytes;
    return limit;
  }

  /** True if no other node can take over this node's actors. */
  get isOnlyMember(): boolean {
    return this.members.every((member) => member === this.environment.self);
  }

  /** The estimated log time. A wrong estimate can make a call expire early, but cannot make it run twice. */
  get logTime(): number {
    return Math.max(0, Math.round(this.environment.wallClock() + this.#offsetMs));
  }

  set logTime(time: number) {
    this.#offsetMs = time - this.environment.wallClock();
  }

  /** The session in whose name operations are sent. */
  get session(): Session | undefined {
    return this.#session;
  }

  /** A log position that includes everything that this node has read or committed. */
  get position(): number {
    const { log, replica } = this.environment;
    return Math.max(log.position, replica.tables.position);
  }

  /** The operations that are already queued remain those of the previous session. */
  useSession(session: Session | undefined): void {
    const previous = this.#session;
    this.#session = session;
    this.#submitQueued(previous);
  }

  /** Submits an operation in the next flush. `bytes` is an upper bound on its size as JSON, or on that of its result. */
  queueOperation(operation: Operation, bytes: number, onEnd: QueuedOperation['onEnd']): void {
    this.#operations.push({ operation, bytes, onEnd });
    this.pendingOperations++;
    this.backlog.add(bytes);
    this.scheduleFlush();
  }

  /** Calls `onEnd(true)` once the local replica has applied everything that was committed before now, or `onEnd(false)` on a timeout. */
  queueReadBarrier(onEnd: (isCurrent: boolean) => void): void {
    this.#readBarriers.push(onEnd);
    this.scheduleFlush();
  }

  checkHealth(): void {
    if (this.#isCheckingHealth) return;
    this.#isCheckingHealth = true;
    this.queueReadBarrier(() => (this.#isCheckingHealth = false));
  }

  /**
   * Sends the queued operations and read barriers. Under load, it first collects more for up to one round trip. Each reply would otherwise
   * cause a smaller batch, until the cost of frames and syncs dominates.
   */
  flush(mayLinger = true): void {
    const { scheduler } = this.environment;
    const queued = this.#operations.length + this.#readBarriers.length;
    if (queued === 0) return;
    const isBusy = this.#recentlyPending >= MIN_REQUESTS_TO_LINGER && queued + this.#inFlight > 1;
    const lingerMs = isBusy ? Math.min(MAX_LINGER_MS, Math.floor(this.#roundTripMs)) : 0;
    if (mayLinger && lingerMs > 0 && queued < FULL_BATCH_FRACTION * this.#recentlyPending) {
      this.#lingerTimer ??= scheduler.schedule(() => this.flush(false), lingerMs);
      return;
    }
    this.#lingerTimer?.unsubscribe();
    this.#lingerTimer = undefined;
    this.#recentlyPending = Math.max(queued + this.#inFlight, 0.9 * this.#recentlyPending);
    this.#submitQueued(this.#session);
    if (this.#readBarriers.length > 0) this.#startReadBarrier(this.#readBarriers.splice(0));
  }

  submit$(operations: readonly Operation[], options?: SubmitOptions, session?: string): Observable<CommandResult> {
    const [{ maxInboxMessages }, { maxStoredBytes }] = [this.environment.options, this];
    return this.environment.log.submit$({ maxInboxMessages, maxStoredBytes, operations, session }, options);
  }

  query$<Q extends Query>(query: Q, options?: QueryOptions): Observable<Answer<Q[0]>> {
    const isBehindCalls = options?.consistency === 'sequential' && (options.atLeast ?? 0) < this.callPosition;
    return this.environment.log.query$(query, isBehindCalls ? { ...options, atLeast: this.callPosition } : options) as Observable<
      Answer<Q[0]>
    >;
  }

  /** Counts requests as in flight, until the returned function is called. */
  #startRoundTrip(requests: number): () => void {
    const { scheduler } = this.environment;
    const startedAt = scheduler.now();
    this.#inFlight += requests;
    return () => {
      this.#inFlight -= requests;
      this.#roundTripMs = scheduler.now() - startedAt;
    };
  }

  #submitQueued(session: Session | undefined): void {
    const { maxValueBytes } = this.environment;
    // The bound for JSON is six times the usual size in bytes, which would leave room for only two states of 10 kB.
    const sizeOf = ({ operation, bytes }: QueuedOperation): number =>
      session === undefined ? bytes : RESULT_OVERHEAD_BYTES + operationField.size(operation);
    for (const batch of batchesOf(this.#operations.splice(0), sizeOf, maxValueBytes)) this.#submitBatch(batch, session);
  }

  #submitBatch(batch: readonly QueuedOperation[], session: Session | undefined): void {
    const sentAt = this.environment.scheduler.now();
    const endRoundTrip = this.#startRoundTrip(batch.length);
    // A commit that gave up before the lease ends would make its turn run again.
    const leaseMs = session?.lease.durationMs ?? 0;
    // The only member keeps its lease while a method blocks it, so its commands must outlast that too.
    const deadline = Math.max(MIN_COMMAND_TIMEOUT_MS, leaseMs, this.isOnlyMember ? this.environment.options.turnTimeout : 0);
    const operations = batch.map(({ operation }) => operation);
    this.submit$(operations, { deadline }, session?.id).subscribe({
      next: ([time, appliedCommands, results, hasSession]) => {
        endRoundTrip();
        this.logTime = time;
        this.claimClock.observe(time);
        this.#removePending(batch, true);
        for (let i = 0; i < batch.length; i++) batch[i]?.onEnd(results[i] as OperationResult, appliedCommands);
        session?.onCommandResult(sentAt, appliedCommands, hasSession === true);
      },
      error: (error) => {
        endRoundTrip();
        // The command exceeds the log's `commandBytes`, and was not sent.
        if (error instanceof RefusedError && error.code === 'TOO_LARGE' && batch.length > 1) {
          this.#submitBatch(batch.slice(0, batch.length >> 1), session);
          return this.#submitBatch(batch.slice(batch.length >> 1), session);
        }
        // A node that is short of memory refuses the whole command, although it would accept some of its operations.
        const allowed = error instanceof OverloadedError ? batch.filter(({ operation }) => isAllowedWhenFull(operation)) : [];
        const resubmitted = new Set(allowed.length < batch.length ? allowed : []);
        this.checkHealth();
        const failed = batch.filter((queued) => !resubmitted.has(queued));
        this.#removePending(failed, false);
        const reported = error instanceof MemoryFullError ? memoryRefusalOf(this.environment.self) : error;
        for (const queued of failed) queued.onEnd(reported, 0);
        if (resubmitted.size > 0) this.#submitBatch(allowed, session);
      },
    });
  }

  #removePending(operations: readonly QueuedOperation[], isConfirmed: boolean): void {
    let bytes = 0;
    for (const operation of operations) bytes += operation.bytes;
    if (this.backlog.isFull) this.scheduleFlush();
    this.pendingOperations -= operations.length;
    this.backlog.remove(bytes, isConfirmed);
  }

  #startReadBarrier(callbacks: readonly ((isCurrent: boolean) => void)[]): void {
    const { replica, scheduler } = this.environment;
    const endRoundTrip = this.#startRoundTrip(callbacks.length);
    this.barrierCounts.started++;
    const end = (isCurrent: boolean): void => {
      endRoundTrip();
      this.barrierCounts.ended++;
      this.onHealth(isCurrent);
      for (const onEnd of callbacks) onEnd(isCurrent);
    };
    // Another node's replica may have answered the read.
    const caughtUp$ = (appliedCommands: number): Observable<unknown> => {
      const hasCaughtUp = (): boolean => replica.tables.appliedCommands >= appliedCommands;
      if (hasCaughtUp()) return of(0);
      return interval(CATCH_UP_POLL_MS, scheduler).pipe(take(READ_BARRIER_TIMEOUT_MS / CATCH_UP_POLL_MS), first(hasCaughtUp));
    };
    this.query$(['appliedCommands'], { deadline: READ_BARRIER_TIMEOUT_MS })
      .pipe(concatMap(caughtUp$))
      .subscribe({ next: () => end(true), error: () => end(false) });
  }
}
