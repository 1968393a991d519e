import { MAX_WATCHED_KEYS, WATCH_TTL_MS } from './limits.js';

/**
 * Generates unique versions for watched keys. They derive from the log slot, so all replicas generate the same ones, regardless of the
 * snapshot they were restored from.
 */
export class VersionGenerator {
  #slot = -1;
  #last = 0;

  /** Sets the slot of the following commands. One slot may hold several commands. */
  at(slot: number): void {
    if (slot !== this.#slot) this.#last = slot * 2 ** 20;
    this.#slot = slot;
  }

  next(): number {
    return ++this.#last;
  }
}

interface WatchEntry {
  readonly version: number;
  /** True if the key existed when it got this version. */
  readonly present: boolean;
  /** Log time (ms) at which the watch expires. */
  readonly until: number;
}

export interface WatchedKey extends WatchEntry {
  readonly key: string;
}

/**
 * The recently watched keys of a database, each with a version that every write changes. EXEC sends back the versions that its client
 * received, and a key that is missing here counts as changed. So clients need not unregister, and the watches of disconnected clients soon
 * expire.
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
    this.lapse(time);
    const known = this.#keys.get(key);
    // The key may have expired since. That is not a write, but it is a change for clients that saw the key.
    const version = known === undefined || known.present !== present ? this.versionGenerator.next() : known.version;
    this.#keys.delete(key);
    this.#keys.set(key, { version, present, until: time + WATCH_TTL_MS });
    for (const oldest of this.#keys.keys()) {
      if (this.#keys.size <= MAX_WATCHED_KEYS) break;
      this.#keys.delete(oldest);
    }
    return version;
  }

  /** Records that a key was written or deleted. */
  changed(key: string, present: boolean): void {
    const known = this.#keys.get(key);
    if (known !== undefined) this.#keys.set(key, { version: this.versionGenerator.next(), present, until: known.until });
  }

  isUnchanged(key: string, version: number, present: boolean, time: number): boolean {
    const known = this.#keys.get(key);
    return known !== undefined && known.until > time && known.version === version && known.present === present;
  }

  /** Records that all keys of the database were deleted. */
  cleared(): void {
    for (const [key, { present }] of this.#keys) if (present) this.changed(key, false);
  }

  /** Removes the watches that have expired by `time`. */
  lapse(time: number): void {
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
