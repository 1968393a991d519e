import type { Next } from './lock-commands.js';

/** The period for which a grant or a waiter's ticket is kept. A renewal replaces it with a new lease. */
export interface Lease {
  /** Increases with every lease. A node that has seen a revision knows that all leases up to it have started. */
  readonly revision: number;
  /** Duration of the lease in ms. */
  readonly length: number;
}

/** The query for a `LeaseSummary`. Earlier versions of the state machine treat it as the name of a free lock, and return null. */
export const LEASE_SUMMARY_QUERY = { leases: true } as const;

/** The range of lease revisions for each lease length in use. */
export type LeaseSummary = readonly (readonly [length: number, oldest: number, newest: number])[];

/** Expires the leases of each `length` up to `revision`, which a node saw at least `length` ms ago. Safe to repeat, and to execute late. */
export interface ExpireCommand {
  readonly do: 'expire';
  readonly elapsed: readonly (readonly [length: number, revision: number])[];
}

/** The result of an `ExpireCommand`. `next` lists the waiters that got a lock because of it. */
export interface ExpireResult {
  readonly is: 'expired';
  readonly next: readonly Next[];
}

/** Leases grouped by length. Leases of one length expire in revision order, so a summary does not grow with the number of locks. */
export class LeaseQueue<Item extends Lease> {
  readonly #byLength = new Map<number, { newest: number; readonly items: Map<number, Item> }>();

  get summary(): LeaseSummary {
    return Array.from(this.#byLength, ([length, { items, newest }]) => [length, items.keys().next().value as number, newest]);
  }

  /** Adds an item. Items must be added in revision order. */
  add(item: Item): void {
    const { length, revision } = item;
    const items = this.#byLength.get(length)?.items ?? new Map<number, Item>();
    this.#byLength.set(length, { newest: revision, items: items.set(revision, item) });
  }

  /** Swaps in another item with the same lease. */
  replace(item: Item): void {
    this.#byLength.get(item.length)?.items.set(item.revision, item);
  }

  delete({ length, revision }: Lease): void {
    const items = this.#byLength.get(length)?.items;
    items?.delete(revision);
    if (items?.size === 0) this.#byLength.delete(length);
  }

  /** Returns the items of this length with a revision up to `last`, oldest first. */
  upTo(length: number, last: number): readonly Item[] {
    const found: Item[] = [];
    for (const item of this.#byLength.get(length)?.items.values() ?? []) {
      if (item.revision > last) break;
      found.push(item);
    }
    return found;
  }
}
