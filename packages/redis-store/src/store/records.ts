import type { Entry } from './entry.js';

/**
 * A record: the edition in which it was replaced or removed, or 0; hash; the lanes of the fingerprint; lengths of key and value; the deadline,
 * of two words, or -1; its place among the deadlines; key and value.
 */
const [ENDED, HASH, A, B, KEY, VALUE, DUE, DUE_TOO, PLACE, HEAD] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9] as const;

/** A number as the two words of its record. */
const number = new Float64Array(1);
const halves = new Int32Array(number.buffer);

/** What a record has before its text. */
export interface Head {
  readonly hash: number;
  readonly a: number;
  readonly b: number;
  readonly keyLength: number;
  readonly valueLength: number;
  /** Log time, ms; -1 if there is none. */
  readonly deadline: number;
}

/** Where a key is, and behind it its value. */
export interface PackedText {
  bytes: Buffer;
  from: number;
  keyLength: number;
  valueLength: number;
  /** Log time, ms; -1 if there is none. */
  deadline: number;
}

/** In words of 32 bits. */
export const lengthOf = (textLength: number): number => HEAD + ((textLength + 3) >> 2);

/**
 * Records, one after the other, in memory outside of V8's heap. They are only added, and never changed but for when they ended, and for their
 * place among the deadlines. Places are counted in words.
 */
export class Records {
  /** The first word is left free, so that no place is 0. */
  end = 1;
  /** Words of records that have not ended. */
  live = 0;
  readonly bytes: Buffer;
  readonly #words: Int32Array;

  constructor(readonly size: number) {
    this.bytes = Buffer.allocUnsafeSlow(4 * size);
    this.#words = new Int32Array(this.bytes.buffer, 0, size);
  }

  /** Adds a record, but for its text; there must be room. */
  add({ hash, a, b, keyLength, valueLength, deadline }: Head): number {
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

  /** Adds a copy of a record of others. */
  copy(from: Records, fromAt: number): number {
    const length = from.lengthAt(fromAt);
    const at = this.#claim(length);
    this.#words.set(from.#words.subarray(fromAt, fromAt + length), at);
    return at;
  }

  /** A view that was frozen in an earlier edition still has it. */
  endRecord(at: number, edition: number): void {
    this.#words[at + ENDED] = edition;
    this.live -= this.lengthAt(at);
  }

  /** The edition, or 0. */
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

  /** Log time, ms; -1 if there is none. */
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

  /** The byte at which the key begins. */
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

  /** Whether its key comes before that of a record of others. */
  hasKeyBefore(at: number, others: Records, otherAt: number): boolean {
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

  /** Says where the text of a record is. */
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

/** What a record holds; its value is read when it is asked for. */
export class PackedEntry implements Entry {
  #value: string | undefined;

  constructor(
    readonly key: string,
    private readonly records: Records,
    private readonly at: number,
  ) {}

  get hash(): number {
    return this.records.hashAt(this.at);
  }

  get a(): number {
    return this.records.aAt(this.at);
  }

  get b(): number {
    return this.records.bAt(this.at);
  }

  get deadline(): number | undefined {
    const deadline = this.records.deadlineAt(this.at);
    return deadline < 0 ? undefined : deadline;
  }

  get value(): string {
    this.#value ??= this.records.valueAt(this.at);
    return this.#value;
  }
}
