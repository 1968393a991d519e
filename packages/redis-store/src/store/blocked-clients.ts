const GROUP_SHARE_PREFIX = 'group ';

/**
 * Returns the label shared by the blocked clients of one stream consumer group. They compete for the same entries, so a write wakes only
 * one client with this label.
 */
export const groupShare = (name: string): string => `${GROUP_SHARE_PREFIX}${name}`;

/** A client that is blocked until a key has data. */
export interface Waiter {
  /**
   * A label shared by blocked clients that compete for the same data; a write wakes only the first of them. Undefined if the client's
   * command consumes nothing, like XREAD.
   */
  readonly share: string | undefined;
  readonly wake: () => void;
  /**
   * Called when a write to one of the client's keys has been submitted but not yet executed, so that the blocked command can be retried
   * right behind it.
   */
  readonly foretell?: () => void;
}

/**
 * The registry of blocked clients at this replica, by key. It is not part of the replicated state. A waiter is woken when a collection is
 * written, and checks for itself whether there is data for it.
 */
export class BlockedClients {
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** True if this node has a replica that executes commands, and so wakes blocked clients. Without one they must poll. */
  isFed = false;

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

  /** Wakes the clients that are blocked on a key of this name, in any database, after the key was written. */
  wakeKey(key: string): void {
    if (this.size > 0) for (const { wake } of this.#waitersToWake(key)) wake();
  }

  /** Notifies the clients blocked on `key` that a write to that key has been submitted at this node, but not executed yet. */
  notifyPendingWrite(key: string): void {
    for (const { foretell } of this.#waitersToWake(key)) foretell?.();
  }

  /** Wakes the blocked clients of all keys, after a bulk change that may have created or removed keys without writing each one. */
  wakeAll(): void {
    for (const key of this.#waiters.keys()) this.wakeKey(key);
  }

  /**
   * Returns the blocked clients to wake for a key: the first of those that compete for the same data (equal `share`), and all that consume
   * nothing, such as XREAD.
   */
  #waitersToWake(key: string): readonly Waiter[] {
    const waiters = this.#waiters.get(key);
    if (waiters === undefined) return [];
    const served = new Set<string>();
    return [...waiters].filter(({ share }) => share === undefined || (!served.has(share) && served.add(share)));
  }
}
