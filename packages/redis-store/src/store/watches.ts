import { MAX_WATCHED_KEYS, WATCH_TTL_MS } from './limits.js';

/**
 * Generates unique versions for watched keys. They derive from the log slot, so all replicas generate the same ones, regardless of the
 * snapshot they were restored from.
 */
export class VersionGenerator {
  #slot = -1;
  #last = 0;

  /**
   * Sets the log position from which the next version numbers for watched keys are derived. Commands at the same position continue its
   * numbering.
   */
  setSlot(slot: number): void {
    if (slot !== this.#slot) this.#last = slot * 2 ** 20;
    this.#slot = slot;
  }

  next(): number {
    return ++this.#last;
  }
}

interface WatchEntry {
  readonly version: number;
  /** True if the watched key existed when it got its current version number. This lets WATCH notice that the key has since expired. */
  readonly present: boolean;
  /** The time at which the watch expires, in ms on the clock of the replicated log. */
  readonly until: number;
}

export interface WatchedKey extends WatchEntry {
  readonly key: string;
}

/**
 * The keys of a database that clients recently passed to WATCH, each with a version number that every write changes. EXEC sends back the
 * numbers that its client received, and a key that is missing here counts as changed. So watches can simply expire, and clients need not
 * unregister.
 */
export class Watches {
  /** The watched keys, in order of expiry. */
  readonly #keys = new Map<string, WatchEntry>();

  constructor(private readonly versionGenerator: VersionGenerator) {}

  get size(): number {
    return this.#keys.size;
  }

  /** Starts or renews the watch of a key, and returns its current version. */
  watch(key: string, present: boolean, time: number): number {
    this.removeExpired(time);
    const existing = this.#keys.get(key);
    // Give the watched key a new version number if it has expired since the last WATCH. Expiry is not a write, but it must abort the
    // transactions of clients that saw the key.
    const version = existing === undefined || existing.present !== present ? this.versionGenerator.next() : existing.version;
    this.#keys.delete(key);
    this.#keys.set(key, { version, present, until: time + WATCH_TTL_MS });
    for (const oldest of this.#keys.keys()) {
      if (this.#keys.size <= MAX_WATCHED_KEYS) break;
      this.#keys.delete(oldest);
    }
    return version;
  }

  markChanged(key: string, present: boolean): void {
    const existing = this.#keys.get(key);
    if (existing !== undefined) this.#keys.set(key, { version: this.versionGenerator.next(), present, until: existing.until });
  }

  isUnchanged(key: string, version: number, present: boolean, time: number): boolean {
    const existing = this.#keys.get(key);
    return existing !== undefined && existing.until > time && existing.version === version && existing.present === present;
  }

  /**
   * Marks every watched key that existed as changed, because the whole database was emptied. Transactions that watch these keys then abort.
   */
  markAllDeleted(): void {
    for (const [key, { present }] of this.#keys) if (present) this.markChanged(key, false);
  }

  removeExpired(time: number): void {
    for (const [key, { until }] of this.#keys) {
      if (until > time) return;
      this.#keys.delete(key);
    }
  }

  all(): readonly WatchedKey[] {
    return Array.from(this.#keys, ([key, watched]) => ({ key, ...watched }));
  }

  restore({ key, version, present, until }: WatchedKey): void {
    this.#keys.set(key, { version, present, until });
  }
}
