import type { Entry } from './entry.js';

/**
 * Word offsets of a record's fields: the edition in which it was replaced or removed, or 0; the hash; the two fingerprint lanes; the
 * lengths of key and value; the deadline (two words), or -1; the index in the deadline heap. Key and value follow, at `HEAD`.
 */
const [ENDED, HASH, A, B, KEY, VALUE, DUE, DUE_TOO, PLACE, HEAD] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] as const;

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

/** The position in a buffer of a key, which its value follows directly. */
export interface PackedText {
  bytes: Buffer;
  from: number;
  keyLength: number;
  valueLength: number;
  /** The expiry time in log time (ms); -1 if there is none. */
  deadline: number;
}

/** Returns the size of a record in 32-bit words, given the total bytes of its key and value. */
export const lengthOf = (textLength: number): number => HEAD + ((textLength + 3) >> 2);

/**
 * An append-only block of records outside V8's heap. A record never changes, except for the edition in which it died and its index in the
 * deadline heap. Offsets are in 32-bit words.
 */
export class RecordBlock {
  /** Offset of the next record. The first word is unused, so that no record has offset 0. */
  end = 1;
  /** Total words of the live records. */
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
    words[at + DUE] = halves[0]!;
    words[at + DUE_TOO] = halves[1]!;
    return at;
  }

  /** Appends a copy of a record from another block, and returns its offset. */
  copy(from: RecordBlock, fromAt: number): number {
    const length = from.lengthAt(fromAt);
    const at = this.#claim(length);
    this.#words.set(from.#words.subarray(fromAt, fromAt + length), at);
    return at;
  }

  /** Marks a record as dead. Views that were frozen in an earlier edition still see it. */
  endRecord(at: number, edition: number): void {
    this.#words[at + ENDED] = edition;
    this.live -= this.lengthAt(at);
  }

  /** Returns the edition in which a record died, or 0 if it is live. */
  endedAt(at: number): number {
    return this.#words[at + ENDED]!;
  }

  lengthAt(at: number): number {
    return lengthOf(this.#words[at + KEY]! + this.#words[at + VALUE]!);
  }

  hashAt(at: number): number {
    return this.#words[at + HASH]!;
  }

  aAt(at: number): number {
    return this.#words[at + A]!;
  }

  bAt(at: number): number {
    return this.#words[at + B]!;
  }

  /** Returns a record's expiry time in log time (ms), or -1 if there is none. */
  deadlineAt(at: number): number {
    halves[0] = this.#words[at + DUE]!;
    halves[1] = this.#words[at + DUE_TOO]!;
    return number[0]!;
  }

  placeAt(at: number): number {
    return this.#words[at + PLACE]!;
  }

  setPlaceAt(at: number, place: number): void {
    this.#words[at + PLACE] = place;
  }

  /** Returns the byte offset of a record's key. */
  textAt(at: number): number {
    return 4 * (at + HEAD);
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

  /** True if a record's key sorts before the key of a record in `others`. */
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

  /** Fills `text` with the position of a record's key and value, and its deadline. */
  tell(at: number, text: PackedText): void {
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

/** An `Entry` backed by a packed record. Its value is decoded on first access. */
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
    return this.recordBlock.aAt(this.at);
  }

  get b(): number {
    return this.recordBlock.bAt(this.at);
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
