import type { Entry } from './entry.js';

/**
 * Offsets in 32-bit words of a key-value record's header fields: the `StringArena` version in which it was replaced or removed, or 0; the
 * key's hash; the two halves of the content hash; the lengths of key and value; the expiry time (two words), or -1; the index in the expiry
 * heap. Key and value follow, at `HEAD`.
 */
const [ENDED, HASH, A, B, KEY, VALUE, DEADLINE_0, DEADLINE_1, HEAP_INDEX, HEAD] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] as const;

/** Scratch space for converting between a double and its two 32-bit words. */
const number = new Float64Array(1);
const halves = new Int32Array(number.buffer);

/** The header of a record, which precedes its key and value. */
export interface RecordHeader {
  readonly hash: number;
  readonly a: number;
  readonly b: number;
  readonly keyLength: number;
  readonly valueLength: number;
  /** The expiry time in log time (ms); -1 if there is none. */
  readonly deadline: number;
}

/** Describes a key and its string value as a range of bytes in a buffer, where the value directly follows the key. */
export interface PackedText {
  bytes: Buffer;
  from: number;
  keyLength: number;
  valueLength: number;
  /** The key's expiry time, in ms on the replicated clock; -1 if it does not expire. */
  deadline: number;
}

/** Returns the size of a record in 32-bit words, given the total bytes of its key and value. */
export const lengthOf = (textLength: number): number => HEAD + ((textLength + 3) >> 2);

/**
 * An append-only block of key-value records outside V8's heap. A record never changes, except for the storage version (edition) in which it
 * was replaced or removed, and its index in the expiry heap. Offsets are in 32-bit words.
 */
export class RecordBlock {
  /** Offset in 32-bit words at which the next record will be appended. The block's first word is unused, so that no record has offset 0. */
  end = 1;
  /** Total size, in 32-bit words, of the records in this block that have not been replaced or removed. */
  live = 0;
  readonly bytes: Buffer;
  readonly #words: Int32Array;

  constructor(readonly size: number) {
    this.bytes = Buffer.allocUnsafeSlow(4 * size);
    this.#words = new Int32Array(this.bytes.buffer, 0, size);
  }

  /** Appends a record without writing its key and value, and returns its offset. The block must have enough free space. */
  add({ hash, a, b, keyLength, valueLength, deadline }: RecordHeader): number {
    const at = this.#claim(lengthOf(keyLength + valueLength));
    const words = this.#words;
    number[0] = deadline;
    words[at + ENDED] = 0;
    words[at + HASH] = hash;
    words[at + A] = a;
    words[at + B] = b;
    words[at + KEY] = keyLength;
    words[at + VALUE] = valueLength;
    words[at + DEADLINE_0] = halves[0]!;
    words[at + DEADLINE_1] = halves[1]!;
    return at;
  }

  /** Appends a copy of a record from another block, and returns its offset. */
  copy(from: RecordBlock, fromAt: number): number {
    const length = from.lengthAt(fromAt);
    const at = this.#claim(length);
    this.#words.set(from.#words.subarray(fromAt, fromAt + length), at);
    return at;
  }

  /**
   * Marks a key-value record as replaced or removed. `edition` is the arena's current version number, so that snapshots begun in an earlier
   * version still include the record.
   */
  endRecord(at: number, edition: number): void {
    this.#words[at + ENDED] = edition;
    this.live -= this.lengthAt(at);
  }

  /** Returns the arena's version number at the time when the record at `at` was replaced or removed, or 0 if the record is still live. */
  removedInVersion(at: number): number {
    return this.#words[at + ENDED]!;
  }

  lengthAt(at: number): number {
    return lengthOf(this.#words[at + KEY]! + this.#words[at + VALUE]!);
  }

  hashAt(at: number): number {
    return this.#words[at + HASH]!;
  }

  digestLowAt(at: number): number {
    return this.#words[at + A]!;
  }

  digestHighAt(at: number): number {
    return this.#words[at + B]!;
  }

  /** Returns a record's expiry time in log time (ms), or -1 if there is none. */
  deadlineAt(at: number): number {
    halves[0] = this.#words[at + DEADLINE_0]!;
    halves[1] = this.#words[at + DEADLINE_1]!;
    return number[0]!;
  }

  heapIndexAt(at: number): number {
    return this.#words[at + HEAP_INDEX]!;
  }

  setHeapIndexAt(at: number, heapIndex: number): void {
    this.#words[at + HEAP_INDEX] = heapIndex;
  }

  /** Returns the byte offset within this block at which the record at `at` stores its key, directly followed by its value. */
  textAt(at: number): number {
    return 4 * (at + HEAD);
  }

  textLengthAt(at: number): number {
    return this.#words[at + KEY]! + this.#words[at + VALUE]!;
  }

  keyAt(at: number): string {
    return this.bytes.toString('latin1', this.textAt(at), this.textAt(at) + this.#words[at + KEY]!);
  }

  valueAt(at: number): string {
    const from = this.textAt(at) + this.#words[at + KEY]!;
    return this.bytes.toString('latin1', from, from + this.#words[at + VALUE]!);
  }

  hasKeyAt(at: number, key: string): boolean {
    if (this.#words[at + KEY] !== key.length) return false;
    const text = this.textAt(at);
    for (let i = 0; i < key.length; i++) if (this.bytes[text + i] !== key.charCodeAt(i)) return false;
    return true;
  }

  hasKeyBefore(at: number, others: RecordBlock, otherAt: number): boolean {
    const length = this.#words[at + KEY]!;
    const otherLength = others.#words[otherAt + KEY]!;
    const text = this.textAt(at);
    const otherText = others.textAt(otherAt);
    for (let i = 0; i < length && i < otherLength; i++) {
      const difference = this.bytes[text + i]! - others.bytes[otherText + i]!;
      if (difference !== 0) return difference < 0;
    }
    return length < otherLength;
  }

  /** Points `text` at the key and value bytes of the record at `at`, without copying them, and sets its expiry time. */
  readInto(at: number, text: PackedText): void {
    text.bytes = this.bytes;
    text.from = this.textAt(at);
    text.keyLength = this.#words[at + KEY]!;
    text.valueLength = this.#words[at + VALUE]!;
    text.deadline = this.deadlineAt(at);
  }

  #claim(length: number): number {
    const at = this.end;
    this.end += length;
    this.live += length;
    return at;
  }
}

/**
 * An `Entry` that reads its key and string value from a record in a `RecordBlock`, outside V8's heap. The value is decoded on first access.
 */
export class PackedEntry implements Entry {
  #value: string | undefined;

  constructor(
    readonly key: string,
    private readonly recordBlock: RecordBlock,
    private readonly at: number,
  ) {}

  get hash(): number {
    return this.recordBlock.hashAt(this.at);
  }

  get a(): number {
    return this.recordBlock.digestLowAt(this.at);
  }

  get b(): number {
    return this.recordBlock.digestHighAt(this.at);
  }

  get deadline(): number | undefined {
    const deadline = this.recordBlock.deadlineAt(this.at);
    return deadline < 0 ? undefined : deadline;
  }

  get value(): string {
    this.#value ??= this.recordBlock.valueAt(this.at);
    return this.#value;
  }
}
