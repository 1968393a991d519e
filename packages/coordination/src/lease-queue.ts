import type { Next } from './lock-commands.js';

/** The time for which a grant, or a place in line, is kept. A renewal replaces it with a new lease. */
export interface Lease {
  /** Increases with every lease. A node that has seen a revision knows that all leases up to it have begun. */
  readonly revision: number;
  /** In ms. */
  readonly length: number;
}

/** The query for a `LeaseSummary`. Earlier versions of the rules take it for the name of a free lock, and answer null. */
export const LEASES = { leases: true } as const;

/** For each length that is in use, the range of the revisions of its leases. */
export type LeaseSummary = readonly (readonly [length: number, oldest: number, newest: number])[];

/** A node saw each `revision` at least `length` ms ago, so the leases of that length up to it end. Safe to repeat, and to execute late. */
export interface ExpireCommand {
  readonly do: 'expire';
  readonly elapsed: readonly (readonly [length: number, revision: number])[];
}

/** `next`: the waiters that got a lock as a result. */
export interface ExpireResult {
  readonly is: 'expired';
  readonly next: readonly Next[];
}

/** Leases grouped by length. Those of one length end in the order of their revisions, so a summary does not grow with the number of locks. */
export class LeaseQueue<Item extends Lease> {
  readonly #byLength = new Map<number, { newest: number; readonly items: Map<number, Item> }>();

  get summary(): LeaseSummary {
    return Array.from(this.#byLength, ([length, { items, newest }]) => [length, items.keys().next().value as number, newest]);
  }

  /** Call it in the order of revisions. */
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

  /** The items of this length with a revision up to `last`, oldest first. */
  upTo(length: number, last: number): readonly Item[] {
    const found: Item[] = [];
    for (const item of this.#byLength.get(length)?.items.values() ?? []) {
      if (item.revision > last) break;
      found.push(item);
    }
    return found;
  }
}
