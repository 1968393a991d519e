const OF_GROUP = 'group ';

/** What the consumers of a group take from. */
export const groupShare = (name: string): string => `${OF_GROUP}${name}`;

/** Somebody who waits until there is something in a key. */
export interface Waiter {
  /** Of those who take from the same share, one is woken: what comes is for the first of them. Undefined for those who take nothing. */
  readonly share: string | undefined;
  readonly wake: () => void;
  /** A command that may bring something is on its way to the store, and not done yet. */
  readonly foretell?: () => void;
}

/**
 * Who waits for what at this replica. It is no part of the state. A waiter is told when a collection was written, and looks for himself whether there is
 * something for him.
 */
export class Awaited {
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** Whether this node executes commands at all: else nobody is woken. */
  isFed = false;

  /** Keys that somebody waits for. */
  get size(): number {
    return this.#waiters.size;
  }

  /** Those of them that somebody waits for as one of a group. */
  get grouped(): number {
    return [...this.#waiters.values()].filter((waiters) => [...waiters].some(({ share }) => share?.startsWith(OF_GROUP))).length;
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

  /** A key of this name was written, in any database. */
  written(key: string): void {
    if (this.size > 0) for (const { wake } of this.#next(key)) wake();
  }

  /** Somebody at this node has sent a command that names the key. */
  named(key: string): void {
    for (const { foretell } of this.#next(key)) foretell?.();
  }

  /** Keys may have come that nobody has written. */
  replaced(): void {
    for (const key of this.#waiters.keys()) this.written(key);
  }

  /** Of those who wait for a key, the first of each share, and all who take nothing. */
  #next(key: string): readonly Waiter[] {
    const waiters = this.#waiters.get(key);
    if (waiters === undefined) return [];
    const served = new Set<string>();
    return [...waiters].filter(({ share }) => share === undefined || (!served.has(share) && served.add(share)));
  }
}
