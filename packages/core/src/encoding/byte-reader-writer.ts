import { MAX_SLAB_MESSAGE_BYTES, Slab } from './slab.js';

/** Thrown when bytes cannot be decoded. The frame or record that contains them is rejected. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

/** The slab of short-lived messages. */
const SHARED_SLAB = new Slab(64 * 1024);

/** Binary encoder over a fixed-size buffer. A message is sized first and then written, so the buffer never grows or moves. */
export class ByteWriter {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  /** Offset in `#view` at which this writer's `bytes` begin. The view may span a slab that several writers share. */
  readonly #start: number;
  #offset = 0;

  /**
   * Allocates a buffer of `size` bytes. Set `longLived` if the bytes will be kept for long: they then get their own buffer, instead of
   * keeping a whole shared slab in memory.
   */
  constructor(size: number, longLived?: boolean);
  /** @internal Allocates a small buffer from `slab`. */
  constructor(size: number, slab: Slab | boolean);
  constructor(size: number, source: Slab | boolean = false) {
    if (source === true || size > MAX_SLAB_MESSAGE_BYTES) {
      this.bytes = new Uint8Array(size);
      this.#view = new DataView(this.bytes.buffer);
      this.#start = 0;
      return;
    }
    const slab = source || SHARED_SLAB;
    this.#start = slab.reserve(size);
    this.#view = slab.view;
    this.bytes = new Uint8Array(slab.buffer, this.#start, size);
  }

  get length(): number {
    return this.#offset;
  }

  u8(value: number): void {
    this.bytes[this.#offset++] = value;
  }

  u32(value: number): void {
    this.#view.setUint32(this.#start + this.#offset, value);
    this.#offset += 4;
  }

  /** Writes any number as 8 bytes; integers are exact up to 2^53. */
  f64(value: number): void {
    this.#view.setFloat64(this.#start + this.#offset, value);
    this.#offset += 8;
  }

  /** Writes a string of up to 255 ASCII characters. */
  ascii(text: string): void {
    this.bytes[this.#offset++] = text.length;
    for (let i = 0; i < text.length; i++) this.bytes[this.#offset++] = text.charCodeAt(i);
  }

  /** Writes a u32 length, followed by the bytes. */
  blob(bytes: Uint8Array): void {
    this.u32(bytes.length);
    this.bytes.set(bytes, this.#offset);
    this.#offset += bytes.length;
  }

  /** @internal Writes bytes that are already encoded. */
  raw(bytes: Uint8Array): void {
    this.bytes.set(bytes, this.#offset);
    this.#offset += bytes.length;
  }
}

export const sizeOfAscii = (text: string): number => 1 + text.length;
export const sizeOfBlob = (bytes: Uint8Array): number => 4 + bytes.length;

/** Scratch space for decoding a float. Creating a `DataView` for each message costs more than decoding the message. */
const float = new DataView(new ArrayBuffer(8));

const int32At = (bytes: Uint8Array, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;

/**
 * Direct-mapped cache of decoded names. A few node names and ballots recur in every message, and a reused string is neither built nor
 * hashed again. The length is a power of two.
 */
const recentNames = new Array<string>(256).fill('');

const asciiAt = (bytes: Uint8Array, at: number, length: number): string => {
  let hash = length;
  for (let i = 0; i < length; i++) hash = (31 * hash + bytes[at + i]!) & (recentNames.length - 1);
  const recent = recentNames[hash]!;
  let isSame = recent.length === length;
  for (let i = 0; isSame && i < length; i++) isSame = recent.charCodeAt(i) === bytes[at + i];
  if (isSame) return recent;
  let text = '';
  for (let i = 0; i < length; i++) text += String.fromCharCode(bytes[at + i]!);
  return (recentNames[hash] = text);
};

/** Binary decoder for the output of `ByteWriter`. Throws `MalformedError` on invalid input. Blobs are returned as views, not copies. */
export class ByteReader {
  #offset = 0;
  #end = 0;

  private readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    // Some transports and storages supply a Node `Buffer`. Convert it, or state machines would see a `Buffer` in their commands on only
    // some replicas.
    this.bytes = bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#end = bytes.length;
  }

  get remaining(): number {
    return this.#end - this.#offset;
  }

  u8(): number {
    return this.bytes[this.#advance(1)] as number;
  }

  u32(): number {
    return int32At(this.bytes, this.#advance(4)) >>> 0;
  }

  f64(): number {
    const at = this.#advance(8);
    float.setInt32(0, int32At(this.bytes, at));
    float.setInt32(4, int32At(this.bytes, at + 4));
    return float.getFloat64(0);
  }

  /** Reads an integer from 0 to 2^53 - 1, such as a slot, a round or a count. */
  index(): number {
    const value = this.f64();
    // V8 stores the result of an integer operation inline, but would box the same number if it came from a float.
    const small = value & 0x7fff_ffff;
    if (small === value) return small;
    if (!Number.isSafeInteger(value) || value < 0) throw new MalformedError(`expected a whole number from 0 to 2^53 - 1, found ${value}`);
    return value;
  }

  ascii(): string {
    const length = this.u8();
    return asciiAt(this.bytes, this.#advance(length), length);
  }

  /** @internal */
  skip(length: number): void {
    this.#advance(length);
  }

  /** @internal Fills `target` with the next bytes. */
  readInto(target: number[]): void {
    const at = this.#advance(target.length);
    for (let i = 0; i < target.length; i++) target[i] = this.bytes[at + i] as number;
  }

  blob(): Uint8Array {
    const length = this.u32();
    const at = this.#advance(length);
    return this.bytes.subarray(at, at + length);
  }

  /** Reads a blob and returns a reader of its contents, which is cheaper than creating a view of them. */
  nested(): ByteReader {
    const length = this.u32();
    const reader = new ByteReader(this.bytes);
    reader.#offset = this.#advance(length);
    reader.#end = this.#offset;
    return reader;
  }

  /** Returns a view of the remaining bytes, without consuming them. */
  peek(): Uint8Array {
    return this.bytes.subarray(this.#offset, this.#end);
  }

  /**
   * Reads the length of a list whose items take at least `minItemBytes` bytes each. An impossible length is rejected before anything is allocated.
   */
  count(minItemBytes: number): number {
    const count = this.u32();
    if (count * minItemBytes > this.remaining) throw new MalformedError(`${count} items announced, ${this.remaining} bytes left`);
    return count;
  }

  end(): void {
    if (this.remaining !== 0) throw new MalformedError(`${this.remaining} bytes too many`);
  }

  #advance(length: number): number {
    const at = this.#offset;
    if (at + length > this.#end) throw new MalformedError(`${length} bytes expected, ${this.#end - at} left`);
    this.#offset = at + length;
    return at;
  }
}

export const sameBytes = (a: Uint8Array, b: Uint8Array): boolean => {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
};
