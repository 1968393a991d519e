import type { SuspendedTime } from '@synod/core/internal';
import type { SchedulerLike } from 'rxjs';
import { LeaseMultiplier } from '../store/lease-multiplier.js';

/** The fraction of its lease that a host relies on. The rest covers clock drift, and gives aborted methods time to end. */
const VALID_FRACTION = 0.8;

/** A host's own view of its lease, on its scheduler's clock. It always ends before the store ends the session. */
export class Lease {
  /** The time at which the last confirmed command was sent. */
  renewedAt = Number.NEGATIVE_INFINITY;
  #validUntil = Number.NEGATIVE_INFINITY;
  readonly #multiplier = new LeaseMultiplier();
  #suspendedMs: number;
  /** When the last suspend was noticed. A command from before then may precede the suspend, and renews nothing. */
  #resumedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly baseMs: number,
    private readonly suspendedTime?: Pick<SuspendedTime, 'totalMs'>,
  ) {
    this.#suspendedMs = suspendedTime?.totalMs() ?? 0;
  }

  get durationMs(): number {
    return this.baseMs * this.#multiplier.value;
  }

  get isValid(): boolean {
    this.#deductSuspend();
    return this.scheduler.now() < this.#validUntil;
  }

  /** Notes that the store has executed a command of the session that was sent at this time. */
  renew(sentAt: number): void {
    this.renewedAt = Math.max(this.renewedAt, sentAt);
    this.#deductSuspend();
    if (sentAt <= this.#resumedAt) return;
    // Spec rule "extendLease: the lease counts from the sending of the command"
    this.#validUntil = Math.max(this.#validUntil, sentAt + VALID_FRACTION * this.durationMs);
  }

  /** Log time counts a suspend of the machine, but the scheduler's clock does not. */
  #deductSuspend(): void {
    const suspendedMs = this.suspendedTime?.totalMs() ?? 0;
    if (suspendedMs === this.#suspendedMs) return;
    this.#validUntil -= suspendedMs - this.#suspendedMs;
    this.#suspendedMs = suspendedMs;
    this.#resumedAt = this.scheduler.now();
  }

  /** Notes that the store has accepted a claim for turns with this number of crashes. */
  addClaim(crashes: number): void {
    this.#multiplier.add(crashes);
  }

  /** Call before the claim's release is sent. That command renews the lease, but possibly for a shorter time. */
  removeClaim(crashes: number): void {
    this.#multiplier.remove(crashes);
    if (crashes > 0) this.#validUntil = Math.min(this.#validUntil, this.scheduler.now() + VALID_FRACTION * this.durationMs);
  }
}

/** Returns the time that aborted methods get to end, before their claims may pass to another turn. */
export const abortGraceMs = (leaseMs: number): number => Math.round((1 - VALID_FRACTION) * leaseMs);
