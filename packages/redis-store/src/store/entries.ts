import type { Collection } from './collections/collection.js';
import { DeadlineHeap } from './deadline-heap.js';
import { type Entry, holdsPlainString, UndecodedEntry } from './entry.js';
import type { PackedText } from './record-block.js';
import { StringArena } from './string-arena.js';
import { type Page, Trie } from './trie.js';

/** An immutable view of the entries at one point in time. Both collections can be iterated repeatedly. */
export interface FrozenEntries {
  readonly packed: Iterable<PackedText>;
  readonly others: Iterable<Entry>;
}

class TrieEntry implements Entry {
  readonly key: string;
  readonly hash: number;
  readonly value: string | Collection;
  readonly a: number;
  readonly b: number;
  readonly deadline: number | undefined;
  /** The entry's index in the deadline heap. */
  place = -1;

  constructor({ key, hash, value, a, b, deadline }: Entry) {
    this.key = key;
    this.hash = hash;
    this.value = value;
    this.a = a;
    this.b = b;
    this.deadline = deadline;
  }
}

/**
 * The entries of a database by key, and their deadlines. Most strings are packed outside V8's heap; long strings and collections are in a
 * trie.
 */
export class Entries {
  readonly #stringArena = new StringArena();
  readonly #others = new Trie<TrieEntry>();
  readonly #deadlineHeap = new DeadlineHeap<TrieEntry>({
    before,
    placeOf: ({ place }) => place,
    setPlace: (other, place) => {
      other.place = place;
    },
  });
  #collections = 0;
  #undecodedBytes = 0;

  get size(): number {
    return this.#stringArena.size + this.#others.size;
  }

  /** Number of entries that hold a collection. */
  get collections(): number {
    return this.#collections;
  }

  /** Total size of the values that were stored as bytes, including any that have since been decoded. */
  get undecodedBytes(): number {
    return this.#undecodedBytes;
  }

  /** Number of entries that have a deadline. */
  get expiring(): number {
    return this.#stringArena.expiring + this.#deadlineHeap.size;
  }

  /** The earliest deadline. */
  get nextDeadline(): number | undefined {
    const [one, other] = [this.#stringArena.nextDeadline, this.#deadlineHeap.first?.deadline];
    return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);
  }

  /** The entry with the earliest deadline. Ties go to the smaller key. */
  get nextToExpire(): Entry | undefined {
    const [one, other] = [this.#stringArena.nextToExpire, this.#deadlineHeap.first];
    return one === undefined || (other !== undefined && before(other, one)) ? other : one;
  }

  /** Returns up to `most` entries whose deadline is at or before `time`. */
  due(time: number, most: number): readonly Entry[] {
    const packed = this.#stringArena.due(time, most);
    return [...packed, ...this.#deadlineHeap.due(({ deadline }) => deadline! <= time, most - packed.length)];
  }

  get(key: string, hash: number): Entry | undefined {
    return this.#stringArena.get(key, hash) ?? this.#others.get(key, hash);
  }

  /** Inserts or replaces an entry. Returns the previous entry of its key. */
  set(entry: Entry): Entry | undefined {
    const packed = this.#stringArena.take(entry.key, entry.hash);
    const isUndecoded = entry instanceof UndecodedEntry;
    if (!isUndecoded && this.#stringArena.add(entry)) return packed ?? this.#deleteOther(entry.key, entry.hash);
    const other = isUndecoded ? entry : new TrieEntry(entry);
    const previous = this.#others.set(other);
    this.#count(other, 1);
    if (previous !== undefined) this.#count(previous, -1);
    return packed ?? previous;
  }

  /** Adds a packed string for a key that does not exist yet. Returns false if it cannot be packed, and must be added with `set`. */
  addText(text: PackedText, hash: number, a: number, b: number): boolean {
    return this.#stringArena.addText(text, hash, a, b);
  }

  /** Deletes a key, and returns its entry. */
  delete(key: string, hash: number): Entry | undefined {
    return this.#stringArena.take(key, hash) ?? this.#deleteOther(key, hash);
  }

  /** Returns a view of all entries that later writes do not affect. */
  freeze(): FrozenEntries {
    return { packed: this.#stringArena.freeze(), others: this.#others.freeze() };
  }

  /**
   * Returns a page of entries, starting at hash `from`; successive pages are in hash order. A page ends after about `count` entries, or
   * when its keys total `bytes`.
   */
  page(from: number, count: number, bytes: number): Page<Entry> {
    const pages = [this.#stringArena.page(from, count, bytes), this.#others.page(from, count, bytes)];
    // Both pages are complete only up to the hash at which the shorter one ends.
    const end = Math.min(...pages.map(({ next }) => next || 2 ** 32));
    const entries = pages.flatMap((page) => page.entries.filter(({ hash }) => hash >>> 0 < end));
    return { entries, next: end % 2 ** 32 };
  }

  #deleteOther(key: string, hash: number): Entry | undefined {
    if (this.#others.size === 0) return undefined;
    const other = this.#others.delete(key, hash);
    if (other !== undefined) this.#count(other, -1);
    return other;
  }

  #count(other: TrieEntry, sign: 1 | -1): void {
    if (!holdsPlainString(other)) this.#collections += sign;
    if (other instanceof UndecodedEntry) this.#undecodedBytes += sign * other.length;
    if (other.deadline === undefined) return;
    if (sign > 0) this.#deadlineHeap.add(other);
    else this.#deadlineHeap.remove(other);
  }
}

/** Orders entries by deadline, then by key. Both entries must have a deadline. */
const before = (x: Entry, y: Entry): boolean => x.deadline! < y.deadline! || (x.deadline === y.deadline && x.key < y.key);
