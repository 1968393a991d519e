import type { Collection, CollectionClass } from './collections/collection.js';
import { MAX_UNHASHED_BYTES } from './deferred-hashing.js';
import { type Entry, holdsPlainString, type StringEntry, UndecodedEntry, WrongType } from './entry.js';
import { EntryTable, type FrozenEntries } from './entry-table.js';
import { avalanche, Fingerprint } from './fingerprint.js';
import type { KeyspaceStats } from './keyspace-stats.js';
import { MAX_EXPIRED_KEYS_PER_ADVANCE, MAX_PAGE_BYTES } from './limits.js';
import { chargeAllocation } from './memory/allocation-limit.js';
import { OVERHEAD_BYTES, sizeOfString } from './memory/logical-size.js';
import type { DataSize } from './memory/memory-limits.js';
import { OverdueKeyError, type OverdueKeyPolicy } from './overdue-key-error.js';
import { PagedString } from './paged-string.js';
import type { PackedText } from './record-block.js';
import { PackedEntry } from './record-block.js';
import { ordered, type Page } from './trie.js';
import { type VersionGenerator, Watches } from './watches.js';
import { chargeBytes, chargeReads } from './work-counter.js';

/** True if the key holds a Redis stream. Removing such a key must wake the clients that are blocked on it in XREADGROUP. */
const isStream = (entry: Entry): boolean =>
  !(entry instanceof PackedEntry) && !holdsPlainString(entry) && (entry.value as Collection).staysEmpty;

/**
 * The fixed work charged for each page of a scan, as a number of element reads (`work-counter.ts`). Even the shortest page reads a whole
 * bucket of the hash index.
 */
const BUCKET_ENTRIES = 512;
/** Approximate bytes that the first write to a shared collection copies: a fixed part, and a pointer to each of up to `maxPointers` items. */
const COPY_ON_WRITE = { bytes: 512, pointerBytes: 8, maxPointers: 256 };
/** Approximate bytes that the undo log keeps for each write to a collection. */
const UNDO_RECORD_BYTES = 160;
/** Max bytes that a change of the expiry time copies, because short strings are stored together with it. */
const MAX_EXPIRY_COPY_BYTES = 16 << 10;

/**
 * One Redis database: its keys with their values and expiry times, the replicated clock by which they expire, and a content hash for
 * comparing replicas.
 */
export class Keyspace {
  #entries = new EntryTable();
  /**
   * Copy-on-write token: collections with this owner may be modified in place. It is replaced whenever collections may have become shared.
   */
  #owner = {};
  #undo: (() => void)[] | undefined;
  #time = 0;
  #isQuiet = false;
  #digestA = 0;
  #digestB = 0;
  /** The entries that `#digestA` and `#digestB` do not include yet. One that is replaced before the digest is read is never hashed. */
  #unhashed = new Set<UndecodedEntry>();
  /** Total bytes that `setBytes` has written. */
  #largeBytesWritten = 0;
  readonly #fingerprint = new Fingerprint();
  /**
   * The key that was hashed last. `#keyA` and `#keyB` cache the two halves of its hash, so that repeated access to a key hashes it once.
   */
  #key: string | undefined;
  #keyA = 0;
  #keyB = 0;
  readonly watches: Watches;

  constructor(
    versionGenerator: VersionGenerator,
    private readonly overdue: OverdueKeyPolicy,
    private readonly keyspaceStats: KeyspaceStats,
    /** Called when the list, stream or other collection at `key` has changed, to wake the clients that are blocked on it. */
    private readonly changed: (key: string) => void,
  ) {
    this.watches = new Watches(versionGenerator);
  }

  /** The replicated clock (log time) in ms, as last set by a command or by `advance`. Keys expire by this clock. */
  get time(): number {
    return this.#time;
  }

  /** Number of keys, including expired keys that have not been removed yet. */
  get size(): number {
    return this.#entries.size;
  }

  /** The sizes and counters of the entries. */
  get totals(): DataSize & Pick<EntryTable, 'collections' | 'undecodedBytes' | 'expiring' | 'nextDeadline'> {
    return this.#entries;
  }

  /** Total bytes of the values that the next read of `digestHalves` has to hash. */
  get unhashedBytes(): number {
    let bytes = 0;
    for (const { length } of this.#unhashed) bytes += length;
    return bytes;
  }

  /**
   * The two 32-bit halves of the hash of this database's contents, by which replicas are compared. Equal entries give an equal hash,
   * regardless of insertion order.
   */
  get digestHalves(): readonly [number, number] {
    for (const entry of this.#unhashed) this.#addToDigest(entry, 1);
    this.#unhashed.clear();
    return [this.#digestA, this.#digestB];
  }

  /** Returns the entry of a key, or undefined if the key does not exist or has expired. */
  get(key: string): Entry | undefined {
    chargeReads(1);
    chargeBytes(key.length);
    const entry = this.#entries.get(key, this.#hashKey(key));
    const isVisible = entry !== undefined && this.#isVisible(entry);
    this.keyspaceStats.recordLookup(isVisible);
    return isVisible ? entry : undefined;
  }

  /** Like `get`, but throws `WrongType` unless the key holds a string. */
  string(key: string): StringEntry | undefined {
    const entry = this.get(key);
    if (entry !== undefined && typeof entry.value !== 'string' && !(entry.value instanceof PagedString)) throw new WrongType();
    return entry as StringEntry | undefined;
  }

  /**
   * Returns the collection of a key for reading, or undefined if the key does not exist. Throws `WrongType` if the key holds another type.
   */
  collection<C extends Collection>(collectionClass: CollectionClass<C>, key: string): C | undefined {
    const value = this.get(key)?.value;
    if (value === undefined || value instanceof collectionClass) return value;
    throw new WrongType();
  }

  /**
   * Sets the value and deadline (log time, ms) of a new or existing key. A deadline in the past deletes the key. A caller that has built a
   * collection must charge its allocation.
   */
  set(key: string, value: string | Collection, at?: number): void {
    chargeAllocation(sizeOfString(key.length, typeof value === 'string' ? value.length : 0));
    const hash = this.#hashKey(key);
    const { a, b } = this.#hashValue(value);
    this.#put(key, hash, value, a, b, at);
  }

  /**
   * Sets a key to a large string value that is given as raw bytes, without an expiry time. The buffer is not copied, so it must never
   * change. With `mayDeferHash`, the value of a frequently overwritten key is not hashed until the digest is read.
   */
  setBytes(key: string, bytes: Buffer, mayDeferHash: boolean): void {
    const hash = this.#hashKey(key);
    chargeBytes(bytes.length);
    chargeAllocation(sizeOfString(key.length, bytes.length));
    const previous = this.#entries.get(key, hash);
    const entry = new UndecodedEntry(key, hash, bytes, this.#largeBytesWritten);
    this.#largeBytesWritten += bytes.length;
    const isDeferred = mayDeferHash && previous instanceof UndecodedEntry && entry.position - previous.position < MAX_UNHASHED_BYTES;
    if (isDeferred) this.#unhashed.add(entry);
    this.#replace(entry, isDeferred);
  }

  /** Replaces the value and keeps the deadline. */
  update({ key, deadline }: Pick<Entry, 'key' | 'deadline'>, value: string | Collection): void {
    if (typeof value === 'string') chargeAllocation(sizeOfString(key.length, value.length));
    const hash = this.#hashKey(key);
    const { a, b } = this.#hashValue(value);
    this.#replace({ key, hash, value, a, b, deadline });
  }

  /**
   * Modifies a key's collection with `work`. Creates the collection if needed, and deletes it if it ends up empty, unless it `staysEmpty`.
   * With `quietly`, blocked clients are not woken. Throws `WrongType` if the key holds another type.
   */
  change<C extends Collection, T>(
    collectionClass: CollectionClass<C>,
    key: string,
    work: (collection: C) => T,
    mode: 'telling' | 'quietly' = 'telling',
  ): T {
    const entry = this.get(key);
    const value = entry?.value;
    if (value !== undefined && !(value instanceof collectionClass)) throw new WrongType();
    const current = value ?? new collectionClass(this.#owner);
    const collection = current.owner === this.#owner ? current : (current.mutableCopy(this.#owner) as C);
    const bytesBefore = entry === undefined ? -OVERHEAD_BYTES.collectionKey - key.length : collection.logicalBytes;
    const result = work(collection);
    const { bytes, pointerBytes, maxPointers } = COPY_ON_WRITE;
    const copiedBytes = collection === current ? 0 : bytes + pointerBytes * Math.min(collection.size, maxPointers);
    chargeAllocation(Math.max(0, collection.logicalBytes - bytesBefore) + copiedBytes + UNDO_RECORD_BYTES);
    this.#isQuiet = mode === 'quietly';
    if (collection.size === 0 && !collection.staysEmpty) this.delete(key);
    else this.update({ key, deadline: entry?.deadline }, collection);
    this.#isQuiet = false;
    return result;
  }

  /** Returns an entry's value so that another key can share it, copy-on-write. */
  share({ value }: Entry): string | Collection {
    this.#owner = {};
    return value;
  }

  /** Appends to a string value and keeps the deadline. Only the new bytes are hashed. */
  append(entry: Entry & { readonly value: string }, tail: string): void {
    const value = entry.value + tail;
    chargeAllocation(sizeOfString(entry.key.length, value.length));
    // V8 concatenates strings lazily. Reading a char flattens a long chain of short appends.
    if (value.length >> 10 !== entry.value.length >> 10) value.charCodeAt(0);
    const { a, b } = this.#fingerprint.resume(entry.a, entry.b).feed(tail);
    this.#replace({ key: entry.key, hash: entry.hash, value, a, b, deadline: entry.deadline });
  }

  /** Sets an existing key's expiry time, in ms on the replicated clock, or clears it if `at` is undefined. */
  expireAt(entry: Entry, at: number | undefined): void {
    const { key, value } = entry;
    if (typeof value === 'string') chargeAllocation(Math.min(sizeOfString(key.length, value.length), MAX_EXPIRY_COPY_BYTES));
    this.#put(key, entry.hash, value, entry.a, entry.b, at);
  }

  /** Deletes a key. Returns true if it existed. */
  delete(key: string): boolean {
    const removed = this.#entries.delete(key, this.#hashKey(key));
    if (removed === undefined) return false;
    this.#removeFromDigest(removed);
    this.#undo?.push(() => this.#replace(removed));
    if (isStream(removed)) this.changed(key);
    // An expired key counts as absent even before it is removed.
    const existed = this.#isUnexpired(removed);
    if (existed && this.watches.size > 0) this.watches.markChanged(key, false);
    return existed;
  }

  clear(): void {
    const [entries, unhashed, a, b] = [this.#entries, this.#unhashed, this.#digestA, this.#digestB];
    this.#undo?.push(() => {
      [this.#entries, this.#unhashed, this.#digestA, this.#digestB] = [entries, unhashed, a, b];
    });
    this.watches.markAllDeleted();
    this.#entries = new EntryTable();
    this.#unhashed = new Set();
    [this.#digestA, this.#digestB] = [0, 0];
  }

  /** Moves this database's replicated clock forward to `time`, and removes a limited number of the keys that have expired by then. */
  advance(time: number): void {
    this.#time = Math.max(this.#time, time);
    if (this.watches.size > 0) this.watches.removeExpired(this.#time);
    for (let swept = 0; swept < MAX_EXPIRED_KEYS_PER_ADVANCE; swept++) {
      const next = this.#entries.nextDeadline;
      if (next === undefined || next > this.#time) return;
      this.#expire(this.#entries.nextToExpire!.key);
    }
  }

  /** Returns up to `limit` keys whose expiry time is at or before `time`, without removing them. */
  due(time: number, limit: number): readonly string[] {
    return this.#entries.due(time, limit).map(({ key }) => key);
  }

  /** Adds a key with a string value that was read from a snapshot, where both are given as bytes. The key must be new. */
  restoreText(text: PackedText): void {
    const { bytes, from, keyLength, valueLength } = text;
    const deadline = text.deadline < 0 ? undefined : text.deadline;
    const valueFrom = from + keyLength;
    const hash = avalanche(this.#fingerprint.startBytes(bytes, from, valueFrom).a);
    const { a, b } = this.#fingerprint.feedBytes(bytes, valueFrom, valueFrom + valueLength);
    if (this.#entries.addText(text, hash, a, b)) return this.#addToDigest({ a, b, deadline }, 1);
    const key = bytes.toString('latin1', from, valueFrom);
    this.update({ key, deadline }, bytes.toString('latin1', valueFrom, valueFrom + valueLength));
  }

  /** Sets the clock by which this database's keys expire to `time`, even backwards. Unlike `advance`, it removes no expired keys. */
  setTime(time: number): void {
    this.#time = time;
  }

  /** Returns one page of a SCAN: about `count` keys, starting at the key hash `from` and omitting expired ones. See `EntryTable.page`. */
  page(from: number, count: number): Page<Entry> {
    const { entries, next } = this.#entries.page(from, count, MAX_PAGE_BYTES);
    return { entries: entries.filter((entry) => this.#isVisible(entry)), next };
  }

  /**
   * Returns one page of a SCAN from the key hash `from` on, omitting expired keys. Unlike with `page`, the order and the page boundaries
   * are identical at every replica.
   */
  ordered(from: number, count: number): Page<Entry> {
    chargeReads(BUCKET_ENTRIES);
    return ordered((...page) => this.#entries.page(...page), from, count, { counts: (entry) => this.#isVisible(entry) });
  }

  /**
   * Starts recording writes in the undo log `undo`, or stops if it is undefined. Each write appends a function that rolls it back; these
   * must be called in reverse order.
   */
  recordTo(undo: (() => void)[] | undefined): void {
    this.#undo = undo;
    this.#owner = {};
  }

  freeze(): FrozenEntries {
    this.#owner = {};
    return this.#entries.freeze();
  }

  /**
   * True if the key has not expired, so that commands may see it. An expired key is ignored, is deleted, or causes an `OverdueKeyError`, as
   * this database's `OverdueKeyPolicy` specifies.
   */
  #isVisible(entry: Entry): boolean {
    if (this.#isUnexpired(entry)) return true;
    if (this.overdue.action === 'stop') throw new OverdueKeyError();
    if (this.overdue.action === 'remove') this.#expire(entry.key);
    return false;
  }

  #expire(key: string): void {
    this.delete(key);
    this.keyspaceStats.expired++;
  }

  #isUnexpired({ deadline }: Entry): boolean {
    return deadline === undefined || deadline > this.#time;
  }

  /**
   * Returns the hash by which a key is looked up. Leaves the running hash (`#fingerprint`) just after the key, so that the caller can add
   * the value to get the entry's content hash.
   */
  #hashKey(key: string): number {
    const fingerprint = this.#fingerprint;
    // Cache the last key, because a command usually looks up the same key several times.
    if (key === this.#key) fingerprint.resume(this.#keyA, this.#keyB);
    else {
      fingerprint.start(key);
      this.#key = key;
      this.#keyA = fingerprint.a;
      this.#keyB = fingerprint.b;
    }
    return avalanche(fingerprint.a);
  }

  /** Completes an entry's content hash by adding its value to the running hash. `#hashKey` must have hashed the entry's key just before. */
  #hashValue(value: string | Collection): Fingerprint {
    if (typeof value === 'string') {
      chargeBytes(value.length);
      return this.#fingerprint.feed(value);
    }
    const { a, b } = this.#fingerprint.feedSeparator().feed(value.type);
    return this.#fingerprint.resume(a ^ value.a, b ^ value.b);
  }

  #put(key: string, hash: number, value: string | Collection, a: number, b: number, at: number | undefined): void {
    if (at !== undefined && at <= this.#time) {
      this.delete(key);
      return;
    }
    this.#replace({ key, hash, value, a, b, deadline: at });
  }

  #replace(entry: Entry, isHashDeferred = false): void {
    const previous = this.#entries.set(entry);
    if (this.watches.size > 0) this.watches.markChanged(entry.key, true);
    if (holdsPlainString(entry) ? previous !== undefined && isStream(previous) : !this.#isQuiet) this.changed(entry.key);
    this.#undo?.push(() => (previous === undefined ? this.delete(entry.key) : this.#replace(previous)));
    if (!isHashDeferred) this.#addToDigest(entry, 1);
    if (previous !== undefined) this.#removeFromDigest(previous);
  }

  #removeFromDigest(entry: Entry): void {
    if (!(entry instanceof UndecodedEntry && this.#unhashed.delete(entry))) this.#addToDigest(entry, -1);
  }

  #addToDigest({ a, b, deadline }: Pick<Entry, 'a' | 'b' | 'deadline'>, sign: 1 | -1): void {
    const at = deadline === undefined ? 0 : deadline ^ Math.imul(deadline / 2 ** 32, 0x9e3779b1);
    this.#digestA = (this.#digestA + sign * avalanche(a ^ at)) | 0;
    this.#digestB = (this.#digestB + sign * avalanche(b ^ avalanche(at))) | 0;
  }
}
