import { writeLatin1 } from './bytes.js';
import { DeadlineHeap } from './deadline-heap.js';
import type { Entry } from './entry.js';
import { HashIndex } from './hash-index.js';
import { lengthOf, PackedEntry, type PackedText, RecordBlock, type RecordHeader } from './record-block.js';
import type { Page } from './trie.js';

/**
 * Max bytes of key and value together that are stored in the arena's off-heap blocks. Longer entries are kept elsewhere: they are rare, and
 * APPEND would copy them each time.
 */
const MAX_PACKED_BYTES = 16 << 10;

/**
 * Number of low bits of a record's location that hold its offset within a block, in 32-bit words. The upper 14 bits hold the block number.
 */
const WORD_BITS = 18;
const MAX_BLOCK_WORDS = 1 << WORD_BITS;
const MAX_BLOCKS = 1 << (32 - WORD_BITS);
const FIRST_BLOCK_WORDS = 1 << 10;

const blockNumberOf = (location: number): number => location >>> WORD_BITS;
const wordOffsetOf = (location: number): number => location & (MAX_BLOCK_WORDS - 1);

/**
 * Off-heap arena for short strings, in blocks of memory outside V8's heap. A million keys are only a few hundred objects to the garbage
 * collector, which would otherwise pause the node while it visits them all.
 * - A write appends a record, and marks the previous one as dead. A block that is more than half dead is compacted: its live records are
 *   copied.
 * - Freezing copies no data: a view sees the records that each block held at that time, except the ones that were already dead.
 */
export class StringArena {
  /**
   * A version number that is incremented each time a snapshot view is taken (`freeze`). A removed record is stamped with it, so that views
   * taken earlier still include the record.
   */
  #edition = 1;
  #size = 0;
  #textBytes = 0;
  readonly #blocks: (RecordBlock | undefined)[] = [new RecordBlock(FIRST_BLOCK_WORDS)];
  readonly #freeBlockNumbers: number[] = [];
  #currentBlockNumber = 0;
  readonly #index = new HashIndex((location, key) => this.#block(location).hasKeyAt(wordOffsetOf(location), key));
  /** A min-heap of the locations of the records that expire, ordered by expiry time. */
  readonly #deadlineHeap = new DeadlineHeap<number>({
    before: (x, y) => {
      const [one, other] = [this.#deadlineOf(x), this.#deadlineOf(y)];
      return one < other || (one === other && this.#block(x).hasKeyBefore(wordOffsetOf(x), this.#block(y), wordOffsetOf(y)));
    },
    indexOf: (location) => this.#block(location).heapIndexAt(wordOffsetOf(location)),
    setIndex: (location, place) => this.#block(location).setHeapIndexAt(wordOffsetOf(location), place),
  });

  get size(): number {
    return this.#size;
  }

  get textBytes(): number {
    return this.#textBytes;
  }

  get expiring(): number {
    return this.#deadlineHeap.size;
  }

  get nextDeadline(): number | undefined {
    const { first } = this.#deadlineHeap;
    return first === undefined ? undefined : this.#deadlineOf(first);
  }

  get nextToExpire(): PackedEntry | undefined {
    const { first } = this.#deadlineHeap;
    return first === undefined ? undefined : this.#entryAt(first);
  }

  due(time: number, maxCount: number): readonly PackedEntry[] {
    return this.#deadlineHeap
      .dueItems((location) => this.#deadlineOf(location) <= time, maxCount)
      .map((location) => this.#entryAt(location));
  }

  get(key: string, hash: number): PackedEntry | undefined {
    const location = this.#index.find(hash, key);
    return location === 0 ? undefined : new PackedEntry(key, this.#block(location), wordOffsetOf(location));
  }

  /**
   * Stores the entry of a key that does not exist yet. Returns false if the arena cannot hold it, for example because it is too long; it
   * must then be stored elsewhere.
   */
  add({ key, hash, value, a, b, deadline = -1 }: Entry): boolean {
    if (typeof value !== 'string') return false;
    const location = this.#allocate({ hash, a, b, keyLength: key.length, valueLength: value.length, deadline });
    if (location === 0) return false;
    const block = this.#block(location);
    const text = block.textAt(wordOffsetOf(location));
    writeLatin1(block.bytes, text, key);
    writeLatin1(block.bytes, text + key.length, value);
    if (deadline >= 0) this.#deadlineHeap.add(location);
    return true;
  }

  /** Stores a new key and its string value, both given as bytes, in the arena. Returns false if the arena cannot hold them. */
  addText({ bytes, from, keyLength, valueLength, deadline }: PackedText, hash: number, a: number, b: number): boolean {
    const location = this.#allocate({ hash, a, b, keyLength, valueLength, deadline });
    if (location === 0) return false;
    const block = this.#block(location);
    bytes.copy(block.bytes, block.textAt(wordOffsetOf(location)), from, from + keyLength + valueLength);
    if (deadline >= 0) this.#deadlineHeap.add(location);
    return true;
  }

  /** Removes an entry, and returns it. */
  take(key: string, hash: number): PackedEntry | undefined {
    const location = this.#index.find(hash, key);
    if (location === 0) return undefined;
    const number = blockNumberOf(location);
    const block = this.#block(location);
    const at = wordOffsetOf(location);
    this.#index.remove(hash, location);
    if (block.deadlineAt(at) >= 0) this.#deadlineHeap.remove(location);
    block.endRecord(at, this.#edition);
    this.#size--;
    this.#textBytes -= block.textLengthAt(at);
    if (number !== this.#currentBlockNumber) this.#compactIfSparse(number);
    return new PackedEntry(key, block, at);
  }

  /**
   * Returns a point-in-time view of all keys and values, which later writes do not affect. Its iterator reuses one object for all of them.
   */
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
    let keyBytes = 0;
    let last = -1;
    for (let start = from; start < 2 ** 32;) {
      const { places, end } = this.#index.range(start);
      for (const { hash, location } of places) {
        if ((entries.length >= count || keyBytes >= bytes) && hash !== last) return { entries, next: hash };
        const entry = this.#entryAt(location);
        entries.push(entry);
        keyBytes += entry.key.length;
        last = hash;
      }
      start = end;
    }
    return { entries, next: 0 };
  }

  #block(location: number): RecordBlock {
    return this.#blocks[blockNumberOf(location)]!;
  }

  #entryAt(location: number): PackedEntry {
    const [block, at] = [this.#block(location), wordOffsetOf(location)];
    return new PackedEntry(block.keyAt(at), block, at);
  }

  #deadlineOf(location: number): number {
    return this.#block(location).deadlineAt(wordOffsetOf(location));
  }

  /** Allocates and indexes a record, without writing its key and value. Returns its location, or 0 if it cannot be packed. */
  #allocate(recordHeader: RecordHeader): number {
    const { keyLength, valueLength } = recordHeader;
    if (keyLength + valueLength > MAX_PACKED_BYTES) return 0;
    const block = this.#blockWithSpace(lengthOf(keyLength + valueLength));
    if (block === undefined) return 0;
    const location = this.#currentBlockNumber * MAX_BLOCK_WORDS + block.end;
    if (!this.#index.add(recordHeader.hash, location)) return 0;
    block.add(recordHeader);
    this.#size++;
    this.#textBytes += keyLength + valueLength;
    return location;
  }

  /** Returns the current block, or a new one if `length` words do not fit. Returns undefined if the max number of blocks is reached. */
  #blockWithSpace(length: number): RecordBlock | undefined {
    const block = this.#blocks[this.#currentBlockNumber]!;
    if (block.end + length > block.size) {
      const number = this.#freeBlockNumbers.pop() ?? this.#blocks.length;
      if (number === MAX_BLOCKS) return undefined;
      this.#blocks[number] = new RecordBlock(Math.min(MAX_BLOCK_WORDS, Math.max(4 * block.size, 2 * length)));
      const full = this.#currentBlockNumber;
      this.#currentBlockNumber = number;
      this.#compactIfSparse(full);
    }
    return this.#blocks[this.#currentBlockNumber];
  }

  /**
   * If a block consists mostly of replaced or removed records, copies its live records to another block and releases it. Snapshot views
   * taken earlier keep their references to the old block.
   */
  #compactIfSparse(number: number): void {
    const from = this.#blocks[number]!;
    if (from.live >= from.end / 2) return;
    for (let at = 1; at < from.end; at += from.lengthAt(at)) {
      if (from.removedInVersion(at) !== 0) continue;
      const to = this.#blockWithSpace(from.lengthAt(at));
      if (to === undefined) return;
      const location = this.#currentBlockNumber * MAX_BLOCK_WORDS + to.copy(from, at);
      this.#index.remove(from.hashAt(at), number * MAX_BLOCK_WORDS + at);
      this.#index.add(from.hashAt(at), location);
      if (from.deadlineAt(at) >= 0) this.#deadlineHeap.replaceAt(from.heapIndexAt(at), location);
      from.endRecord(at, this.#edition);
    }
    this.#blocks[number] = undefined;
    this.#freeBlockNumbers.push(number);
  }
}

function* textsOf(blocks: readonly { readonly block: RecordBlock; readonly end: number }[], edition: number): Iterator<PackedText> {
  const text: PackedText = { bytes: Buffer.alloc(0), from: 0, keyLength: 0, valueLength: 0, deadline: -1 };
  for (const { block, end } of blocks)
    for (let at = 1; at < end; at += block.lengthAt(at)) {
      const ended = block.removedInVersion(at);
      if (ended !== 0 && ended <= edition) continue;
      block.readInto(at, text);
      yield text;
    }
}
