const GROUP_SHARE_PREFIX = 'group ';

/** Returns the `Waiter.share` of a consumer group, whose consumers compete for the same entries. */
export const groupShare = (name: string): string => `${GROUP_SHARE_PREFIX}${name}`;

/** A client that is blocked until a key has data. */
export interface Waiter {
  /** Identifies the waiters that compete for the same data; only the first of them is woken. Undefined for waiters that consume nothing. */
  readonly share: string | undefined;
  readonly wake: () => void;
  /** Called when a write that may supply data has been submitted, but not yet executed. */
  readonly foretell?: () => void;
}

/**
 * The registry of blocked clients at this replica, by key. It is not part of the replicated state. A waiter is woken when a collection is
 * written, and checks for itself whether there is data for it.
 */
export class BlockedClients {
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** True if this node executes commands. Otherwise no waiter is ever woken. */
  isFed = false;

  /** Number of keys that clients are blocked on. */
  get size(): number {
    return this.#waiters.size;
  }

  /** Number of keys that at least one member of a consumer group is blocked on. */
  get grouped(): number {
    return [...this.#waiters.values()].filter((waiters) => [...waiters].some(({ share }) => share?.startsWith(GROUP_SHARE_PREFIX))).length;
  }

  add(keys: readonly string[], waiter: Waiter): void {
    for (const key of keys) {
      const waiters = this.#waiters.get(key);
      if (waiters === undefined) this.#waiters.set(key, new Set([waiter]));
      else waiters.add(waiter);
    }
  }

  delete(keys: readonly string[], waiter: Waiter): void {
    for (const key of keys) {
      const waiters = this.#waiters.get(key);
      waiters?.delete(waiter);
      if (waiters?.size === 0) this.#waiters.delete(key);
    }
  }

  /** Wakes the waiters of a key that was written, in any database. */
  written(key: string): void {
    if (this.size > 0) for (const { wake } of this.#next(key)) wake();
  }

  /** Notifies the waiters of a key that a client of this node has submitted a write to it. */
  named(key: string): void {
    for (const { foretell } of this.#next(key)) foretell?.();
  }

  /** Wakes the waiters of all keys, after a bulk change that may have created or removed keys without individual writes. */
  replaced(): void {
    for (const key of this.#waiters.keys()) this.written(key);
  }

  /** Returns the waiters to wake for a key: the first of each share, and all that consume nothing. */
  #next(key: string): readonly Waiter[] {
    const waiters = this.#waiters.get(key);
    if (waiters === undefined) return [];
    const served = new Set<string>();
    return [...waiters].filter(({ share }) => share === undefined || (!served.has(share) && served.add(share)));
  }
}
