import type { Address } from '../../../../actor/address.js';
import type { WatchLane } from '../../messages/watches.js';

/** Max memory in bytes for the sessions, parked reads, results and read sets of all groups in a thread. */
export const MAX_PARKED_BYTES = 64 * 1024 * 1024;

/** Reads may use this fraction of it. The rest is for sessions, so that a new client learns that the replica is full, and slows down. */
export const READS_FRACTION = 15 / 16;

/** Max pause in ms after a slice. It limits the effect of a process that was suspended during one. */
const MAX_PAUSE_MS = 10_000;

/** A share of a thread's time. Groups take turns, and each slice is followed by a pause in proportion to its length. */
class TimeShare {
  /** The learners that wait for a slice, in order. Only the first has a timer. */
  readonly waiting = new Set<Address>();
  resumesAt = 0;

  /** `fraction` applies while no ordinary reads are queued, and `busyFraction` otherwise. */
  constructor(
    private readonly fraction: number,
    private readonly busyFraction: number,
  ) {}

  charge(began: number, ended: number, isBusy: boolean): void {
    const periodMs = (ended - began) / (isBusy ? this.busyFraction : this.fraction);
    this.resumesAt = Math.min(Math.max(this.resumesAt, began) + periodMs, ended + MAX_PAUSE_MS);
  }
}

/** The memory and time that watches may use. All groups of a node that run in one thread share it. */
export class WatchBudget {
  bytes = 0;
  readonly shares: Readonly<Record<WatchLane, TimeShare>> = { prompt: new TimeShare(0.25, 0.05), sweep: new TimeShare(0.03, 0.01) };
}
