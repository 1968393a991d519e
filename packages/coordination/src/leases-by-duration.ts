import type { Next } from './lock-commands.js';

/** The period for which a lock stays held, or a waiter keeps its place in a lock's queue. A renewal replaces it with a new lease. */
export interface Lease {
  /**
   * The lease's sequence number, which increases with every new or renewed lease. A node that has seen a revision knows that all leases up
   * to it have started.
   */
  readonly revision: number;
  /** Duration of the lease in ms. */
  readonly length: number;
}

/** The query for a `LeaseSummary`. Earlier versions of the state machine treat it as the name of a free lock, and return null. */
export const LEASE_SUMMARY_QUERY = { leases: true } as const;

/**
 * For each lease duration in use, the sequence numbers (revisions) of its oldest and newest lease. `LeaseExpirer` polls this to time the
 * leases.
 */
export type LeaseSummary = readonly (readonly [length: number, oldest: number, newest: number])[];

/**
 * Command that expires leases: for each pair, those of duration `length` with a sequence number up to `revision`. A node submits it at
 * least `length` ms after it saw that revision, so it is safe to repeat, and to execute late.
 */
export interface ExpireCommand {
  readonly do: 'expire';
  readonly elapsed: readonly (readonly [length: number, revision: number])[];
}

/** The result of an `ExpireCommand`. `next` lists the waiters that got a lock because of it. */
export interface ExpireResult {
  readonly is: 'expired';
  readonly next: readonly Next[];
}

/**
 * The running leases, grouped by duration. Leases of one duration expire in the order in which they started, so one range per duration
 * summarizes them, however many locks there are.
 */
export class LeasesByDuration<Item extends Lease> {
  readonly #byLength = new Map<number, { newest: number; readonly items: Map<number, Item> }>();

  get summary(): LeaseSummary {
    return Array.from(this.#byLength, ([length, { items, newest }]) => [length, items.keys().next().value as number, newest]);
  }

  /** Adds a held lock or a waiter with a new lease. Leases must be added in the order of their sequence numbers (`revision`). */
  add(item: Item): void {
    const { length, revision } = item;
    const items = this.#byLength.get(length)?.items ?? new Map<number, Item>();
    this.#byLength.set(length, { newest: revision, items: items.set(revision, item) });
  }

  /** Replaces the item that holds a lease, without restarting the lease. Used when a waiter is granted the lock. */
  replace(item: Item): void {
    this.#byLength.get(item.length)?.items.set(item.revision, item);
  }

  delete({ length, revision }: Lease): void {
    const items = this.#byLength.get(length)?.items;
    items?.delete(revision);
    if (items?.size === 0) this.#byLength.delete(length);
  }

  /** Returns the items whose lease lasts `length` ms and has a sequence number (`revision`) up to `last`, oldest first. */
  itemsUpToLength(length: number, last: number): readonly Item[] {
    const found: Item[] = [];
    for (const item of this.#byLength.get(length)?.items.values() ?? []) {
      if (item.revision > last) break;
      found.push(item);
    }
    return found;
  }
}
