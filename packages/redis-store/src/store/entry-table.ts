import type { Collection } from './collections/collection.js';
import { DeadlineHeap } from './deadline-heap.js';
import { type Entry, holdsPlainString, UndecodedEntry } from './entry.js';
import { isHeapString, OVERHEAD_BYTES, sizeOfValue } from './memory/logical-size.js';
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
  /** The size when the entry was stored. A collection may be modified in place before its entry is replaced. */
  readonly logicalBytes: number;
  heapIndex = -1;

  constructor({ key, hash, value, a, b, deadline }: Entry) {
    this.key = key;
    this.hash = hash;
    this.value = value;
    this.a = a;
    this.b = b;
    this.deadline = deadline;
    this.logicalBytes = sizeOfValue(key, value);
  }
}

/**
 * The key-value table of one database, with the keys' expiry times. Most strings are packed into buffers outside V8's heap; long strings
 * and collections are in a hash trie.
 */
export class EntryTable {
  readonly #stringArena = new StringArena();
  readonly #others = new Trie<TrieEntry>();
  readonly #deadlineHeap = new DeadlineHeap<TrieEntry>({
    before,
    indexOf: ({ heapIndex }) => heapIndex,
    setIndex: (other, heapIndex) => {
      other.heapIndex = heapIndex;
    },
  });
  #collections = 0;
  #undecodedBytes = 0;
  #otherBytes = 0;
  #heapBytes = 0;

  get size(): number {
    return this.#stringArena.size + this.#others.size;
  }

  /** The logical size of all entries (`logical-size.ts`). */
  get totalBytes(): number {
    return this.#stringArena.textBytes + OVERHEAD_BYTES.stringKey * this.#stringArena.size + this.#otherBytes;
  }

  /** The logical size of the entries that occupy V8's heap. */
  get heapBytes(): number {
    return this.#heapBytes;
  }

  get collections(): number {
    return this.#collections;
  }

  /**
   * Total bytes of the large string values that were stored as raw buffers (`UndecodedEntry`), including any that have since been decoded
   * to strings.
   */
  get undecodedBytes(): number {
    return this.#undecodedBytes;
  }

  get expiring(): number {
    return this.#stringArena.expiring + this.#deadlineHeap.size;
  }

  get nextDeadline(): number | undefined {
    const one = this.#stringArena.nextDeadline;
    const other = this.#deadlineHeap.first?.deadline;
    return one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);
  }

  /** The entry with the earliest deadline. Ties go to the smaller key. */
  get nextToExpire(): Entry | undefined {
    const [one, other] = [this.#stringArena.nextToExpire, this.#deadlineHeap.first];
    return one === undefined || (other !== undefined && before(other, one)) ? other : one;
  }

  /** Returns up to `limit` entries whose deadline is at or before `time`. */
  due(time: number, limit: number): readonly Entry[] {
    const packed = this.#stringArena.due(time, limit);
    return [...packed, ...this.#deadlineHeap.dueItems(({ deadline }) => deadline! <= time, limit - packed.length)];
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

  /**
   * Adds a new key and its string value, given as bytes, to the compact storage outside V8's heap. Returns false if they do not fit there,
   * and must be added with `set`.
   */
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
    // The merged page ends at the lower of the two cursors, because only up to that hash are both pages complete.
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
    const { logicalBytes } = other;
    const isCollection = !holdsPlainString(other);
    if (isCollection) this.#collections += sign;
    this.#otherBytes += sign * logicalBytes;
    if (isCollection || isHeapString(logicalBytes)) this.#heapBytes += sign * logicalBytes;
    if (other instanceof UndecodedEntry) this.#undecodedBytes += sign * other.length;
    if (other.deadline === undefined) return;
    if (sign > 0) this.#deadlineHeap.add(other);
    else this.#deadlineHeap.remove(other);
  }
}

/** Orders entries by deadline, then by key. Both entries must have a deadline. */
const before = (x: Entry, y: Entry): boolean => x.deadline! < y.deadline! || (x.deadline === y.deadline && x.key < y.key);
