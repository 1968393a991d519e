/*
 * The writes of a draft. This encoding is part of log format 12.
 *
 * It is a list of steps, `End`, and then the contents of each new container, in the order in which the steps or these contents have announced
 * them. No writes are no bytes. A step is its code, its subject, and the operands that `Step` lists. Steps apply in order.
 *
 * Objects are numbered in order of appearance, from 0 for the root. An existing object appears through a `Child` or `Key` step, and a new one
 * where it is first stored. So the bytes depend only on the contents of the value, and not on the replica.
 *
 * | Operand | Encoding |
 * |---|---|
 * | natural | LEB128, below 2^32 |
 * | object | A natural: twice its number, or 1 plus twice its distance from the newest object |
 * | value | A `Tag` and its operands |
 * | name | The natural 0 and a string value, or else the position of that earlier string among the names, from 1 |
 * | key | A name for a record, and a value for any other container |
 * | contents | For each item its key and its value. A dense array and a `Set` have no keys, and a sparse array has names |
 */

import { MalformedError } from '../../encoding/byte-reader-writer.js';
import { decodeUtf16, encodeUtf16 } from './lossless-encoding.js';

export const Step = {
  /** Has no subject. */
  End: 0,
  /** Numbers the object that the subject holds under a key. */
  Child: 1,
  /** Starts to iterate over the keys of a `Map` or `Set`. */
  Keys: 2,
  /** Skips a natural number of these keys, and numbers the next one. Has no subject. */
  Key: 3,
  /** A key and, except in a `Set`, a value. */
  Set: 4,
  /** A key. */
  Delete: 5,
  Clear: 6,
  /** The new length of an array, as a natural. */
  Length: 7,
  /** Removes items from an array. Two naturals: the index and their number. */
  Remove: 8,
  /** Inserts items that are `undefined`, with the operands of `Remove`. */
  Insert: 9,
  /** The new time of a date, as a float. */
  Time: 10,
  /** Overwrites binary data. A natural offset, and a blob. */
  Bytes: 11,
  /** A value that replaces the root. Has no subject. */
  Root: 12,
} as const;
export type Step = (typeof Step)[keyof typeof Step];

/** The values whose tag is their index. */
export const CONSTANTS: readonly unknown[] = [undefined, null, false, true];

export const Tag = {
  Natural: 4,
  /** A natural that is negated. */
  Negative: 5,
  /** Eight bytes, big-endian. */
  Float: 6,
  /** A blob of UTF-8. A blob is a natural length and the bytes. */
  Text: 7,
  /** A string with a lone surrogate, as a blob of big-endian UTF-16. */
  Utf16: 8,
  /** A blob of hexadecimal digits, after a minus sign if it is negative. */
  BigInt: 9,
  /** An object that has appeared. */
  Object: 10,
  /** A new date. A float follows. */
  Date: 11,
  /** New binary data. A name for its class and a blob follow. */
  Binary: 12,
  /** A new object of `Temporal`. Two names follow: its type and its text. */
  Temporal: 13,
  /** Plus a `Shape`: a new container. Its number of items follows, as a natural. */
  Container: 16,
  /** Plus an integer, up to the tag 255. */
  Small: 32,
} as const;

/** Max length of a string for which a loop is faster than a call of the native UTF-8 codec. */
const MAX_SHORT_TEXT_CHARACTERS = 40;
const MAX_NATURAL_BYTES = 5;
const INITIAL_BUFFER_BYTES = 65_536;

const FLOAT_BYTES = new Uint8Array(8);
const FLOAT = new DataView(FLOAT_BYTES.buffer);
const utf8Encoder = new TextEncoder();
const utf8Decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Thrown by `OperandWriter` at its limit. */
export const LIMIT_REACHED = new RangeError('the writes exceed their limit');

/** All writers start in this buffer, because each finishes before the next one begins. */
const INITIAL_BUFFER = new Uint8Array(INITIAL_BUFFER_BYTES);

/** Encodes operands into a buffer that grows up to `maxBytes`. */
export class OperandWriter {
  #bytes = INITIAL_BUFFER;
  #length = 0;
  #names: Map<string, number> | undefined;

  constructor(private readonly maxBytes: number) {}

  finish(): Uint8Array {
    this.#reserve(0);
    return this.#bytes.slice(0, this.#length);
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  natural(value: number): void {
    this.#reserve(1);
    let rest = value;
    for (; rest > 127; rest >>>= 7) this.#bytes[this.#length++] = (rest & 127) | 128;
    this.#bytes[this.#length++] = rest;
  }

  float(value: number): void {
    this.#reserve(8);
    // The bit pattern of NaN differs between processors.
    FLOAT.setFloat64(0, Number.isNaN(value) ? Number.NaN : value);
    for (let i = 0; i < 8; i++) this.#bytes[this.#length++] = FLOAT_BYTES[i]!;
  }

  blob(bytes: Uint8Array): void {
    this.natural(bytes.length);
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  name(name: string): void {
    const names = (this.#names ??= new Map());
    const position = names.get(name);
    this.natural(position ?? 0);
    if (position !== undefined) return;
    names.set(name, names.size + 1);
    this.#string(name);
  }

  primitive(value: unknown): void {
    if (typeof value === 'number') this.#number(value);
    else if (typeof value === 'string') this.#string(value);
    else if (typeof value === 'bigint') {
      this.byte(Tag.BigInt);
      this.blob(utf8Encoder.encode(value.toString(16)));
    } else this.byte(CONSTANTS.indexOf(value));
  }

  #number(value: number): void {
    const magnitude = Math.abs(value);
    if (magnitude >>> 0 !== magnitude || Object.is(value, -0)) {
      this.byte(Tag.Float);
      this.float(value);
    } else if (value >= 0 && value <= 255 - Tag.Small) this.byte(Tag.Small + value);
    else {
      this.byte(value < 0 ? Tag.Negative : Tag.Natural);
      this.natural(magnitude);
    }
  }

  #string(text: string): void {
    const { length } = text;
    this.#reserve(2 + length);
    if (length <= MAX_SHORT_TEXT_CHARACTERS) {
      const bytes = this.#bytes;
      const start = this.#length;
      let i = 0;
      for (; i < length && text.charCodeAt(i) < 128; i++) bytes[start + 2 + i] = text.charCodeAt(i);
      if (i === length) {
        bytes[start] = Tag.Text;
        bytes[start + 1] = length;
        this.#length += 2 + length;
        return;
      }
    }
    if (length > MAX_SHORT_TEXT_CHARACTERS && this.#tryAscii(text)) return;
    const isWellFormed = text.isWellFormed();
    this.byte(isWellFormed ? Tag.Text : Tag.Utf16);
    this.blob(isWellFormed ? utf8Encoder.encode(text) : encodeUtf16(text));
  }

  /** Encodes a text in place, which is possible if it has one byte for each character. Otherwise writes nothing, and returns false. */
  #tryAscii(text: string): boolean {
    const start = this.#length;
    this.byte(Tag.Text);
    this.natural(text.length);
    this.#reserve(text.length);
    const end = this.#length + text.length;
    const isAscii = utf8Encoder.encodeInto(text, this.#bytes.subarray(this.#length, end)).read === text.length;
    this.#length = isAscii ? end : start;
    return isAscii;
  }

  /** Makes room for `bytes`, which must fit the limit, and for the rest of a natural. */
  #reserve(bytes: number): void {
    const end = this.#length + bytes;
    if (end > this.maxBytes) throw LIMIT_REACHED;
    if (end + MAX_NATURAL_BYTES <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.min(2 * end, this.maxBytes) + MAX_NATURAL_BYTES);
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }
}

export const malformedWrites = (problem: string): never => {
  throw new MalformedError(`the writes of a draft ${problem}`);
};

/** Decodes the output of `OperandWriter`. Throws `MalformedError`. */
export class OperandReader {
  #offset = 0;
  #names: string[] | undefined;

  constructor(private readonly bytes: Uint8Array) {}

  get remaining(): number {
    return this.bytes.length - this.#offset;
  }

  byte(): number {
    return this.bytes[this.#advance(1)]!;
  }

  natural(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      value |= (byte & 127) << shift;
      if (byte < 128) return value;
    }
    const last = this.byte();
    return last < 16 ? (value | (last << 28)) >>> 0 : malformedWrites('have a number above 32 bits');
  }

  float(): number {
    const at = this.#advance(8);
    for (let i = 0; i < 8; i++) FLOAT_BYTES[i] = this.bytes[at + i]!;
    return FLOAT.getFloat64(0);
  }

  /** Returns a view. */
  blob(): Uint8Array {
    const at = this.#advance(this.natural());
    return this.bytes.subarray(at, this.#offset);
  }

  name(): string {
    const names = (this.#names ??= []);
    const position = this.natural();
    const name = position === 0 ? this.primitive(this.byte()) : names[position - 1];
    if (typeof name !== 'string') return malformedWrites('have a name that is not a string');
    if (position === 0) names.push(name);
    return name;
  }

  primitive(tag: number): unknown {
    if (tag >= Tag.Small) return tag - Tag.Small;
    switch (tag) {
      case Tag.Natural:
        return this.natural();
      case Tag.Negative:
        return -this.natural();
      case Tag.Float:
        return this.float();
      case Tag.Text:
        return this.#text();
      case Tag.Utf16: {
        const units = this.blob();
        return units.length % 2 === 0 ? decodeUtf16(units) : malformedWrites('have half a character');
      }
      case Tag.BigInt: {
        const [, sign, digits] = /^(-?)([\da-f]+)$/.exec(this.#text()) ?? malformedWrites('have a bigint without digits');
        return sign === '' ? BigInt(`0x${digits}`) : -BigInt(`0x${digits}`);
      }
      default:
        return tag < CONSTANTS.length ? CONSTANTS[tag] : malformedWrites(`have the unknown tag ${tag}`);
    }
  }

  #text(): string {
    const { bytes } = this;
    const length = this.natural();
    const at = this.#advance(length);
    if (length <= MAX_SHORT_TEXT_CHARACTERS) {
      const codes = new Array<number>(length);
      let i = 0;
      for (; i < length && bytes[at + i]! < 128; i++) codes[i] = bytes[at + i]!;
      if (i === length) return String.fromCharCode(...codes);
    }
    try {
      return utf8Decoder.decode(bytes.subarray(at, at + length));
    } catch (error) {
      if (error instanceof TypeError) malformedWrites('have a text that is not UTF-8');
      throw error;
    }
  }

  #advance(length: number): number {
    const at = this.#offset;
    if (length > this.bytes.length - at) malformedWrites('are incomplete');
    this.#offset = at + length;
    return at;
  }
}
