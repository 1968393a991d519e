import { writeLatin1 } from './bytes.js';
import { DeadlineHeap } from './deadline-heap.js';
import type { Entry } from './entry.js';
import { HashIndex } from './hash-index.js';
import { lengthOf, PackedEntry, type PackedText, RecordBlock, type RecordHeader } from './record-block.js';
import type { Page } from './trie.js';

/** Max bytes of key and value together for a packed entry. Longer ones are rare, and APPEND would copy them each time. */
const MAX_PACKED_BYTES = 16 << 10;

/** A location has 14 bits for the block number, and 18 bits for the word offset within the block. */
const WORD_BITS = 18;
const MAX_BLOCK_WORDS = 1 << WORD_BITS;
const MAX_BLOCKS = 1 << (32 - WORD_BITS);
const FIRST_BLOCK_WORDS = 1 << 10;

const numberIn = (location: number): number => location >>> WORD_BITS;
const wordIn = (location: number): number => location & (MAX_BLOCK_WORDS - 1);

/**
 * Off-heap arena for short strings, in blocks of memory outside V8's heap. A million keys are only a few hundred objects to the garbage
 * collector, which would otherwise pause the node while it visits them all.
 * - A write appends a record, and marks the previous one as dead. A block that is more than half dead is compacted: its live records are
 *   copied.
 * - Freezing copies no data: a view sees the records that each block held at that time, except the ones that were already dead.
 */
export class StringArena {
  /** Version counter, incremented by each `freeze`. */
  #edition = 1;
  #size = 0;
  readonly #blocks: (RecordBlock | undefined)[] = [new RecordBlock(FIRST_BLOCK_WORDS)];
  readonly #unused: number[] = [];
  #current = 0;
  readonly #index = new HashIndex((location, key) => this.#block(location).hasKeyAt(wordIn(location), key));
  /** The locations of the records that have a deadline, as a heap. */
  readonly #deadlineHeap = new DeadlineHeap<number>({
    before: (x, y) => {
      const [one, other] = [this.#deadlineOf(x), this.#deadlineOf(y)];
      return one < other || (one === other && this.#block(x).hasKeyBefore(wordIn(x), this.#block(y), wordIn(y)));
    },
    placeOf: (location) => this.#block(location).placeAt(wordIn(location)),
    setPlace: (location, place) => this.#block(location).setPlaceAt(wordIn(location), place),
  });

  get size(): number {
    return this.#size;
  }

  /** Number of entries that have a deadline. */
  get expiring(): number {
    return this.#deadlineHeap.size;
  }

  /** The earliest deadline. */
  get nextDeadline(): number | undefined {
    const { first } = this.#deadlineHeap;
    return first === undefined ? undefined : this.#deadlineOf(first);
  }

  /** The entry with the earliest deadline. */
  get nextToExpire(): PackedEntry | undefined {
    const { first } = this.#deadlineHeap;
    return first === undefined ? undefined : this.#entryAt(first);
  }

  /** Returns up to `most` entries whose deadline is at or before `time`. */
  due(time: number, most: number): readonly PackedEntry[] {
    return this.#deadlineHeap.due((location) => this.#deadlineOf(location) <= time, most).map((location) => this.#entryAt(location));
  }

  get(key: string, hash: number): PackedEntry | undefined {
    const location = this.#index.find(hash, key);
    return location === 0 ? undefined : new PackedEntry(key, this.#block(location), wordIn(location));
  }

  /** Adds the entry of a key that does not exist yet. Returns false if it cannot be packed, and must be stored elsewhere. */
  add({ key, hash, value, a, b, deadline = -1 }: Entry): boolean {
    if (typeof value !== 'string') return false;
    const location = this.#begin({ hash, a, b, keyLength: key.length, valueLength: value.length, deadline });
    if (location === 0) return false;
    const block = this.#block(location);
    const text = block.textAt(wordIn(location));
    writeLatin1(block.bytes, text, key);
    writeLatin1(block.bytes, text + key.length, value);
    if (deadline >= 0) this.#deadlineHeap.add(location);
    return true;
  }

  /** Like `add`, for a key and value that are given as bytes. */
  addText({ bytes, from, keyLength, valueLength, deadline }: PackedText, hash: number, a: number, b: number): boolean {
    const location = this.#begin({ hash, a, b, keyLength, valueLength, deadline });
    if (location === 0) return false;
    const block = this.#block(location);
    bytes.copy(block.bytes, block.textAt(wordIn(location)), from, from + keyLength + valueLength);
    if (deadline >= 0) this.#deadlineHeap.add(location);
    return true;
  }

  /** Removes an entry, and returns it. */
  take(key: string, hash: number): PackedEntry | undefined {
    const location = this.#index.find(hash, key);
    if (location === 0) return undefined;
    const [number, block, at] = [numberIn(location), this.#block(location), wordIn(location)];
    this.#index.remove(hash, location);
    if (block.deadlineAt(at) >= 0) this.#deadlineHeap.remove(location);
    block.endRecord(at, this.#edition);
    this.#size--;
    if (number !== this.#current) this.#leaveIfSparse(number);
    return new PackedEntry(key, block, at);
  }

  /** Returns a view of all records that later writes do not affect. Its iterator reuses one object for all records. */
  freeze(): Iterable<PackedText> {
    const edition = this.#edition++;
    const blocks = this.#blocks.flatMap((block) => (block === undefined ? [] : [{ block, end: block.end }]));
    return { [Symbol.iterator]: () => textsOf(blocks, edition) };
  }

  /**
   * Returns entries in hash order from hash `from` on, until there are `count` or their keys total `bytes`. Entries with equal hashes stay
   * in one page.
   */
  page(from: number, count: number, bytes: number): Page<Entry> {
    const entries: Entry[] = [];
    let weight = 0;
    let last = -1;
    for (let begin = from; begin < 2 ** 32; ) {
      const { places, end } = this.#index.range(begin);
      for (const { hash, location } of places) {
        if ((entries.length >= count || weight >= bytes) && hash !== last) return { entries, next: hash };
        const entry = this.#entryAt(location);
        entries.push(entry);
        weight += entry.key.length;
        last = hash;
      }
      begin = end;
    }
    return { entries, next: 0 };
  }

  #block(location: number): RecordBlock {
    return this.#blocks[numberIn(location)]!;
  }

  #entryAt(location: number): PackedEntry {
    const [block, at] = [this.#block(location), wordIn(location)];
    return new PackedEntry(block.keyAt(at), block, at);
  }

  #deadlineOf(location: number): number {
    return this.#block(location).deadlineAt(wordIn(location));
  }

  /** Allocates and indexes a record, without writing its key and value. Returns its location, or 0 if it cannot be packed. */
  #begin(recordHeader: RecordHeader): number {
    const { keyLength, valueLength } = recordHeader;
    if (keyLength + valueLength > MAX_PACKED_BYTES) return 0;
    const block = this.#withRoom(lengthOf(keyLength + valueLength));
    if (block === undefined) return 0;
    const location = this.#current * MAX_BLOCK_WORDS + block.end;
    if (!this.#index.add(recordHeader.hash, location)) return 0;
    block.add(recordHeader);
    this.#size++;
    return location;
  }

  /** Returns the current block, or a new one if `length` words do not fit. Returns undefined if the max number of blocks is reached. */
  #withRoom(length: number): RecordBlock | undefined {
    const block = this.#blocks[this.#current]!;
    if (block.end + length > block.size) {
      const number = this.#unused.pop() ?? this.#blocks.length;
      if (number === MAX_BLOCKS) return undefined;
      this.#blocks[number] = new RecordBlock(Math.min(MAX_BLOCK_WORDS, Math.max(4 * block.size, 2 * length)));
      const full = this.#current;
      this.#current = number;
      this.#leaveIfSparse(full);
    }
    return this.#blocks[this.#current];
  }

  /** Compacts a block that is mostly dead: copies its live records, and releases it. Frozen views keep their references to it. */
  #leaveIfSparse(number: number): void {
    const from = this.#blocks[number]!;
    if (from.live >= from.end / 2) return;
    for (let at = 1; at < from.end; at += from.lengthAt(at)) {
      if (from.endedAt(at) !== 0) continue;
      const to = this.#withRoom(from.lengthAt(at));
      if (to === undefined) return;
      const location = this.#current * MAX_BLOCK_WORDS + to.copy(from, at);
      this.#index.remove(from.hashAt(at), number * MAX_BLOCK_WORDS + at);
      this.#index.add(from.hashAt(at), location);
      if (from.deadlineAt(at) >= 0) this.#deadlineHeap.exchange(from.placeAt(at), location);
      from.endRecord(at, this.#edition);
    }
    this.#blocks[number] = undefined;
    this.#unused.push(number);
  }
}

function* textsOf(blocks: readonly { readonly block: RecordBlock; readonly end: number }[], edition: number): Iterator<PackedText> {
  const text: PackedText = { bytes: Buffer.alloc(0), from: 0, keyLength: 0, valueLength: 0, deadline: -1 };
  for (const { block, end } of blocks)
    for (let at = 1; at < end; at += block.lengthAt(at)) {
      const ended = block.endedAt(at);
      if (ended !== 0 && ended <= edition) continue;
      block.tell(at, text);
      yield text;
    }
}
