import { SynodError } from '@synod/core';
import { brandClass, captureContext } from '@synod/core/internal';
import { type Grant, type LockClient, SAFE_LEASE_FRACTION } from './lock-client.js';
import type { Outcome } from './lock-commands.js';

/** The lease expired before the work ended, so others may have held the lock in the meantime. */
export class LeaseLostError extends SynodError {
  static {
    brandClass(LeaseLostError, 'LeaseLostError');
  }

  override readonly name = 'LeaseLostError';

  constructor(name: string) {
    super(
      'LEASE_LOST',
      `the lease of ${JSON.stringify(name)} expired before the work finished, so another instance may have started: the cluster was unreachable, or this process was paused. The protected resource must reject older fencing tokens`,
    );
  }
}

/** The context passed to work that holds a lock. */
export interface LockContext {
  /**
   * The fencing token, which increases with every grant of any lock. A resource that the work writes to must reject a token below the
   * highest that it has seen.
   */
  readonly token: number;
  /** Aborts when the lock is lost, or must be released because the node is stopping. */
  readonly signal: AbortSignal;
}

/** The context passed to a run of a scheduled job. */
export interface JobContext extends LockContext {
  /** When the run was due. A run that is restarted after a failure gets the same value. */
  readonly due: Date;
}

const RENEWALS_PER_LEASE = 3;

const readWallClockLeadMs = (): number => Date.now() - performance.now();

/** Lease keep-alive: renews a lock's lease while its work runs, and aborts the work's signal if the lease is lost. */
export class LeaseKeeper implements LockContext {
  readonly token: number;
  readonly #abortController = new AbortController();
  /** Runs the signal's listeners in the context of the lock's caller, not in that of the code that stops the work. */
  readonly #runInContext = captureContext();
  #grant: Grant;
  #expiryTimer: NodeJS.Timeout | undefined;
  #renewalTimer: NodeJS.Timeout | undefined;
  #isStopped = false;
  #isLost = false;
  /** The lease's expiry on the wall clock, which keeps running while the machine is suspended, but may be adjusted. */
  #wallClockExpiry = 0;

  constructor(
    private readonly locks: LockClient,
    private readonly name: string,
    private readonly lease: number,
    grant: Grant,
    /** Returns the outcome that a renewal reports. */
    private readonly progress?: () => Outcome | undefined,
  ) {
    this.token = grant.token;
    this.#grant = grant;
    this.#adoptGrant(grant);
  }

  get signal(): AbortSignal {
    return this.#abortController.signal;
  }

  get isLost(): boolean {
    // Compare the lease's expiry with the clock instead of relying on the expiry timer, which fires late after the process has stalled.
    if (!this.#isStopped && performance.now() >= this.#grant.until) this.#onLeaseLost();
    return this.#isLost;
  }

  /** Asks the work that holds the lock to stop, by aborting its `AbortSignal`. The lock stays held until `release` is called. */
  abortWork(reason: Error): void {
    this.#runInContext(() => this.#abortController.abort(reason));
  }

  /**
   * Releases the lock after the work has ended, and marks `run` as done if it is given. Afterwards `isLost` is final: false if the lock was
   * held throughout.
   */
  async release(run?: number, outcome?: Outcome): Promise<void> {
    const wasLost = this.isLost;
    const isLate = Date.now() >= this.#wallClockExpiry;
    this.#stop();
    const released = this.locks.release({ ...this.#grant, outcome }, this.lease, run);
    // This node considers the lease lost, but a renewal may have succeeded without a reply and kept the lock held. So the `release` command
    // is still sent, but not awaited.
    if (wasLost) return void released.catch(() => {});
    // If the `release` command fails, the lease expires on its own. It may also expire while that command waits or is retried. The lock then
    // counts as lost only if, by the wall clock, the lease had expired before the work ended.
    const { until } = this.#grant;
    const wasHeld = await released.then(
      (isReleased) => isReleased || (!isLate && performance.now() >= until),
      () => !isLate,
    );
    if (!wasHeld) this.#onLeaseLost();
  }

  /** `wallClockLeadMs` is read before a renewal is sent, because the machine may be suspended while the reply is on its way. */
  #adoptGrant(grant: Grant, wallClockLeadMs = readWallClockLeadMs()): void {
    this.#grant = grant;
    clearTimeout(this.#expiryTimer);
    // Waiting for the reply may have used up part of the lease.
    const left = grant.until - performance.now();
    this.#wallClockExpiry = grant.until + wallClockLeadMs;
    this.#expiryTimer = setTimeout(() => this.#onLeaseLost(), Math.max(0, left));
    const renewInMs = left - this.lease * (SAFE_LEASE_FRACTION - 1 / RENEWALS_PER_LEASE);
    this.#renewalTimer = setTimeout(() => void this.#renew(), Math.max(0, renewInMs));
  }

  async #renew(): Promise<void> {
    const wallClockLeadMs = readWallClockLeadMs();
    // Under overload, the turns of other callers can delay a command for four fifths of its timeout (`RoundRobin`). That must end with the
    // grant. A still shorter timeout would let the leader shed the renewal like the commands that miss their deadlines.
    const timeoutMs = (this.#grant.until - performance.now()) / SAFE_LEASE_FRACTION;
    const renewed = await this.locks.renew({ ...this.#grant, outcome: this.progress?.() }, this.lease, timeoutMs).catch(() => undefined);
    if (this.#isStopped) return;
    if (renewed === undefined) this.#onLeaseLost();
    else this.#adoptGrant(renewed, wallClockLeadMs);
  }

  #onLeaseLost(): void {
    this.#stop();
    this.#isLost = true;
    this.abortWork(new LeaseLostError(this.name));
  }

  #stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#expiryTimer);
    clearTimeout(this.#renewalTimer);
  }
}
