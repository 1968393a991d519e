import type { Collection, Kind } from './collections/collection.js';
import { Entries, type Frozen } from './entries.js';
import { type Entry, type StringEntry, WrongType } from './entry.js';
import { Fingerprint, mixed } from './fingerprint.js';
import { MAX_EXPIRED_AT_ONCE, MAX_PAGE_BYTES } from './limits.js';
import { Overdue, type OverdueKeys } from './overdue.js';
import { PagedString } from './paged-string.js';
import type { PackedText } from './records.js';
import type { Tally } from './tally.js';
import { ordered, type Page } from './trie.js';
import { type Versions, Watches } from './watches.js';
import { chargeBytes, chargeReads } from './work.js';

/** Whoever waits as one of a group must learn that the stream is gone. */
const isStream = ({ value }: Pick<Entry, 'value'>): boolean => typeof value !== 'string' && value.staysEmpty;

/** Even the shortest page reads a whole bucket of the index. */
const BUCKET_ENTRIES = 512;

/** The keys of one database, their deadlines, the log's time, and the digest of it all. */
export class Keyspace {
  #entries = new Entries();
  /** Collections that have it may be changed in place; a new one is due whenever somebody else may hold them. */
  #owner = {};
  #undo: (() => void)[] | undefined;
  #time = 0;
  #isQuiet = false;
  #digestA = 0;
  #digestB = 0;
  readonly #fingerprint = new Fingerprint();
  /** The key that was asked for last, and the lanes over it. */
  #key: string | undefined;
  #keyA = 0;
  #keyB = 0;
  readonly watches: Watches;

  constructor(
    versions: Versions,
    private readonly overdue: OverdueKeys,
    private readonly tally: Tally,
    /** Told of keys that hold another collection than before. */
    private readonly changed: (key: string) => void,
  ) {
    this.watches = new Watches(versions);
  }

  /** Log time, ms: that of the last command or tick. */
  get time(): number {
    return this.#time;
  }

  /** Keys, counting those that are past their deadline and not swept up yet. */
  get size(): number {
    return this.#entries.size;
  }

  /** Keys that hold more than a string. */
  get collections(): number {
    return this.#entries.collections;
  }

  /** Keys with a deadline. */
  get expiring(): number {
    return this.#entries.expiring;
  }

  get nextDeadline(): number | undefined {
    return this.#entries.nextDeadline;
  }

  /** The digest's two lanes of 32 bits: the same wherever the same entries are, in whatever order they came. */
  get lanes(): readonly [number, number] {
    return [this.#digestA, this.#digestB];
  }

  /** The entry of a key that is there and not past its deadline. */
  get(key: string): Entry | undefined {
    chargeReads(1);
    chargeBytes(key.length);
    const entry = this.#entries.get(key, this.#locate(key));
    const isThere = entry !== undefined && this.#isThere(entry);
    this.tally.lookedFor(isThere);
    return isThere ? entry : undefined;
  }

  /** The same, of a key that must hold a string. Throws `WrongType`. */
  string(key: string): StringEntry | undefined {
    const entry = this.get(key);
    if (entry !== undefined && typeof entry.value !== 'string' && !(entry.value instanceof PagedString)) throw new WrongType();
    return entry as StringEntry | undefined;
  }

  /** The collection that a key holds, to be read; undefined without the key. Throws `WrongType` if it is of another kind. */
  held<C extends Collection>(kind: Kind<C>, key: string): C | undefined {
    const value = this.get(key)?.value;
    if (value === undefined || value instanceof kind) return value;
    throw new WrongType();
  }

  /** Sets value and deadline (log time, ms) of a key, new or not. A deadline that has passed already leaves no key. */
  set(key: string, value: string | Collection, at?: number): void {
    const hash = this.#locate(key);
    const { a, b } = this.#feed(value);
    this.#put(key, hash, value, a, b, at);
  }

  /** Replaces the value and keeps the deadline. */
  update({ key, deadline }: Entry, value: string | Collection): void {
    const hash = this.#locate(key);
    const { a, b } = this.#feed(value);
    this.#replace({ key, hash, value, a, b, deadline });
  }

  /**
   * Changes a collection, which begins with the first thing in it, and mostly ends with the last. Throws `WrongType`. What is done `quietly` is
   * nothing for those who wait.
   */
  change<C extends Collection, T>(kind: Kind<C>, key: string, work: (collection: C) => T, how: 'telling' | 'quietly' = 'telling'): T {
    const entry = this.get(key);
    const value = entry?.value;
    if (value !== undefined && !(value instanceof kind)) throw new WrongType();
    const current = value ?? new kind(this.#owner);
    const collection = current.owner === this.#owner ? current : (current.successor(this.#owner) as C);
    const result = work(collection);
    this.#isQuiet = how === 'quietly';
    if (collection.size === 0 && !collection.staysEmpty) this.delete(key);
    else if (entry === undefined) this.set(key, collection);
    else this.update(entry, collection);
    this.#isQuiet = false;
    return result;
  }

  /** The value of an entry, for another key to have too. */
  share({ value }: Entry): string | Collection {
    this.#owner = {};
    return value;
  }

  /** Adds to the end of the value and keeps the deadline: what was there is not hashed again. */
  append(entry: Entry & { readonly value: string }, tail: string): void {
    const value = entry.value + tail;
    // V8 joins strings lazily; reading a char makes one flat string of a long chain of short tails.
    if (value.length >> 10 !== entry.value.length >> 10) value.charCodeAt(0);
    const { a, b } = this.#fingerprint.resume(entry.a, entry.b).feed(tail);
    this.#replace({ key: entry.key, hash: entry.hash, value, a, b, deadline: entry.deadline });
  }

  /** Gives an entry another deadline (log time, ms), or none. */
  expireAt(entry: Entry, at: number | undefined): void {
    this.#put(entry.key, entry.hash, entry.value, entry.a, entry.b, at);
  }

  /** Whether the key was there. */
  delete(key: string): boolean {
    const removed = this.#entries.delete(key, this.#locate(key));
    if (removed === undefined) return false;
    this.#count(removed, -1);
    this.#undo?.push(() => this.#replace(removed));
    if (isStream(removed)) this.changed(key);
    // What has expired was gone before it was swept up.
    const wasThere = this.#alive(removed);
    if (wasThere && this.watches.size > 0) this.watches.changed(key, false);
    return wasThere;
  }

  clear(): void {
    const [entries, a, b] = [this.#entries, this.#digestA, this.#digestB];
    this.#undo?.push(() => {
      [this.#entries, this.#digestA, this.#digestB] = [entries, a, b];
    });
    this.watches.cleared();
    this.#entries = new Entries();
    [this.#digestA, this.#digestB] = [0, 0];
  }

  /** Log time is now `time`; sweeps up keys that are due, some at a time. */
  advance(time: number): void {
    this.#time = Math.max(this.#time, time);
    if (this.watches.size > 0) this.watches.lapse(this.#time);
    for (let swept = 0; swept < MAX_EXPIRED_AT_ONCE; swept++) {
      const next = this.#entries.nextDeadline;
      if (next === undefined || next > this.#time) return;
      this.#expire(this.#entries.nextToExpire!.key);
    }
  }

  /** Up to `most` keys whose deadline is `time` or before. */
  due(time: number, most: number): readonly string[] {
    return this.#entries.due(time, most).map(({ key }) => key);
  }

  /** Puts an entry of a frozen view into an empty keyspace. */
  restore(key: string, value: string | Collection, at: number | undefined): void {
    const hash = this.#locate(key);
    const { a, b } = this.#feed(value);
    this.#replace({ key, hash, value, a, b, deadline: at });
  }

  /** The same of a string that is in bytes. */
  restoreText(text: PackedText): void {
    const { bytes, from, keyLength, valueLength } = text;
    const deadline = text.deadline < 0 ? undefined : text.deadline;
    const valueFrom = from + keyLength;
    const hash = mixed(this.#fingerprint.startBytes(bytes, from, valueFrom).a);
    const { a, b } = this.#fingerprint.feedBytes(bytes, valueFrom, valueFrom + valueLength);
    if (this.#entries.addText(text, hash, a, b)) this.#count({ a, b, deadline }, 1);
    else this.restore(bytes.toString('latin1', from, valueFrom), bytes.toString('latin1', valueFrom, valueFrom + valueLength), deadline);
  }

  /** Time is now `time`, and may have been later before. Keys that are due and not swept up are as they were. */
  setTime(time: number): void {
    this.#time = time;
  }

  /** Keys from hash `from` on; see `Entries.page`. */
  page(from: number, count: number): Page<Entry> {
    const { entries, next } = this.#entries.page(from, count, MAX_PAGE_BYTES);
    return { entries: entries.filter((entry) => this.#isThere(entry)), next };
  }

  /** The same as `ordered` has it. */
  ordered(from: number, count: number): Page<Entry> {
    chargeReads(BUCKET_ENTRIES);
    return ordered((...page) => this.#entries.page(...page), from, count, { counts: (entry) => this.#isThere(entry) });
  }

  /** Adds to the list, from here on, how each write can be taken back: from the last to the first. */
  recordTo(undo: (() => void)[] | undefined): void {
    this.#undo = undo;
    this.#owner = {};
  }

  freeze(): Frozen {
    this.#owner = {};
    return this.#entries.freeze();
  }

  /** Whether the command under way finds it. */
  #isThere(entry: Entry): boolean {
    if (this.#alive(entry)) return true;
    if (this.overdue.action === 'stop') throw new Overdue();
    if (this.overdue.action === 'remove') this.#expire(entry.key);
    return false;
  }

  #expire(key: string): void {
    this.delete(key);
    this.tally.expired++;
  }

  #alive({ deadline }: Entry): boolean {
    return deadline === undefined || deadline > this.#time;
  }

  /** The key's hash; leaves the fingerprint ready to go on with the value. */
  #locate(key: string): number {
    const fingerprint = this.#fingerprint;
    // A command mostly asks for the same key several times.
    if (key === this.#key) fingerprint.resume(this.#keyA, this.#keyB);
    else {
      fingerprint.start(key);
      this.#key = key;
      this.#keyA = fingerprint.a;
      this.#keyB = fingerprint.b;
    }
    return mixed(fingerprint.a);
  }

  /** Goes on from the key, which `#locate` has left. */
  #feed(value: string | Collection): Fingerprint {
    if (typeof value === 'string') {
      chargeBytes(value.length);
      return this.#fingerprint.feed(value);
    }
    const { a, b } = this.#fingerprint.end().feed(value.type);
    return this.#fingerprint.resume(a ^ value.a, b ^ value.b);
  }

  #put(key: string, hash: number, value: string | Collection, a: number, b: number, at: number | undefined): void {
    if (at !== undefined && at <= this.#time) {
      this.delete(key);
      return;
    }
    this.#replace({ key, hash, value, a, b, deadline: at });
  }

  #replace(entry: Entry): void {
    const previous = this.#entries.set(entry);
    if (this.watches.size > 0) this.watches.changed(entry.key, true);
    if (typeof entry.value === 'string' ? previous !== undefined && isStream(previous) : !this.#isQuiet) this.changed(entry.key);
    this.#undo?.push(() => (previous === undefined ? this.delete(entry.key) : this.#replace(previous)));
    this.#count(entry, 1);
    if (previous !== undefined) this.#count(previous, -1);
  }

  #count({ a, b, deadline }: Pick<Entry, 'a' | 'b' | 'deadline'>, sign: 1 | -1): void {
    const at = deadline === undefined ? 0 : deadline ^ Math.imul(deadline / 2 ** 32, 0x9e3779b1);
    this.#digestA = (this.#digestA + sign * mixed(a ^ at)) | 0;
    this.#digestB = (this.#digestB + sign * mixed(b ^ mixed(at))) | 0;
  }
}
