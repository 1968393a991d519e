import type { ChunkedText } from './chunked-text.js';

/** Writes numbers and latin1 strings into one buffer whose size is known. */
export class ByteWriter {
  #at = 0;

  constructor(readonly bytes: Buffer) {}

  u8(value: number): void {
    this.bytes[this.#at++] = value;
  }

  /** Writes a varint: seven bits per byte, least significant first. */
  varint(value: number): void {
    let rest = value;
    while (rest >= 128) {
      this.bytes[this.#at++] = (rest & 127) | 128;
      rest = Math.floor(rest / 128);
    }
    this.bytes[this.#at++] = rest;
  }

  raw(bytes: Uint8Array): void {
    this.bytes.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  text(text: string): void {
    this.varint(text.length);
    writeLatin1(this.bytes, this.#at, text);
    this.#at += text.length;
  }

  /** Writes the same bytes as `text`. */
  chunkedText({ text, chunks }: ChunkedText): void {
    this.varint(text.length);
    for (const chunk of chunks) this.#at += this.bytes.write(chunk, this.#at, 'latin1');
  }
}

/** Writes `text` as latin1 at offset `at`. The buffer must be large enough. */
export const writeLatin1 = (bytes: Buffer, at: number, text: string): void => {
  // A call into C++ costs more than a loop over a short key.
  if (text.length < 24) for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
  else bytes.write(text, at, 'latin1');
};

export const varintSize = (value: number): number => {
  let size = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++;
  return size;
};

/** Returns the number of bytes that `ByteWriter.text` writes for a string. */
export const textSize = (text: string): number => varintSize(text.length) + text.length;

/** Decodes the output of `ByteWriter`, and throws on malformed input. Returned strings share no memory with the buffer. */
export class ByteReader {
  #at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  u8(): number {
    const value = this.#bytes[this.#at++];
    if (value === undefined) throw new Error(`bytes end at ${this.#bytes.length}, where more were expected`);
    return value;
  }

  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.u8();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
      if (scale > 2 ** 42) throw new Error(`number at ${this.#at} is longer than 7 bytes`);
    }
  }

  /**
   * Reads the length of a list whose items take at least one byte each. Throws if it exceeds the remaining bytes, since the input must then
   * be malformed.
   */
  count(): number {
    const count = this.varint();
    if (count > this.#bytes.length - this.#at)
      throw new Error(`${count} things announced where ${this.#bytes.length - this.#at} bytes are left`);
    return count;
  }

  text(): string {
    const length = this.count();
    const start = this.#at;
    this.#at += length;
    return this.#bytes.toString('latin1', start, this.#at);
  }

  /**
   * Reads the next string as a view of the buffer, without copying, if it has at least `minBytes`. Otherwise consumes nothing and returns
   * undefined.
   */
  largeText(minBytes: number): Buffer | undefined {
    const before = this.#at;
    const length = this.count();
    const start = this.#at;
    this.#at = length < minBytes ? before : start + length;
    return length < minBytes ? undefined : this.#bytes.subarray(start, this.#at);
  }

  end(): void {
    if (this.#at !== this.#bytes.length) throw new Error(`${this.#bytes.length - this.#at} bytes too many`);
  }
}

/** Decodes an entire buffer with `read`. Throws if any bytes are left over. */
export const decodeAll = <T>(bytes: Uint8Array, read: (byteReader: ByteReader) => T): T => {
  const byteReader = new ByteReader(bytes);
  const value = read(byteReader);
  byteReader.end();
  return value;
};

/**
 * Reads a count, and then that many items. The array is preallocated, because an empty array grows to a capacity of 17 on its first write.
 */
export const readList = <T>(byteReader: ByteReader, read: (byteReader: ByteReader) => T): T[] => {
  const items = new Array<T>(byteReader.count());
  for (let i = 0; i < items.length; i++) items[i] = read(byteReader);
  return items;
};

/** Concatenates self-delimiting encodings, prefixed with their count. */
export const concatWithCount = (parts: readonly Uint8Array[]): Buffer => {
  const byteWriter = new ByteWriter(Buffer.allocUnsafe(parts.reduce((size, { length }) => size + length, varintSize(parts.length))));
  byteWriter.varint(parts.length);
  for (const part of parts) byteWriter.raw(part);
  return byteWriter.bytes;
};
