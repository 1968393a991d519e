import type { PackedText } from './record-block.js';

const CHUNK_BYTES = 64 << 10;

/** Writes a snapshot into consecutive chunks. The caller takes the chunks as they fill. */
export class ChunkWriter {
  #full: Buffer[] = [];
  // Allocate outside Node's buffer pool: a chunk may be kept for a long time, and must not keep the pool alive.
  #chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  #at = 0;

  get hasFull(): boolean {
    return this.#full.length > 0;
  }

  takeFull(): Buffer[] {
    const full = this.#full;
    this.#full = [];
    return full;
  }

  end(): Buffer[] {
    if (this.#at > 0) this.#finishChunk();
    return this.takeFull();
  }

  u32(value: number): void {
    if (this.#at + 4 > CHUNK_BYTES) this.#finishChunk();
    this.#at = this.#chunk.writeUInt32LE(value, this.#at);
  }

  f64(value: number): void {
    if (this.#at + 8 > CHUNK_BYTES) this.#finishChunk();
    this.#at = this.#chunk.writeDoubleLE(value, this.#at);
  }

  /** Writes the chars of a string without a length prefix. The reader must know the length. */
  text(text: string): void {
    for (let from = 0; from < text.length;) {
      if (this.#at === CHUNK_BYTES) this.#finishChunk();
      const to = Math.min(text.length, from + CHUNK_BYTES - this.#at);
      this.#at += this.#chunk.write(from === 0 && to === text.length ? text : text.slice(from, to), this.#at, 'latin1');
      from = to;
    }
  }

  /** Appends the range from `from` to `to` of `bytes` to the store snapshot that is being written, without a length prefix. */
  copy(bytes: Buffer, from: number, to: number): void {
    for (let at = from; at < to;) {
      if (this.#at === CHUNK_BYTES) this.#finishChunk();
      const end = Math.min(to, at + CHUNK_BYTES - this.#at);
      this.#at += bytes.copy(this.#chunk, this.#at, at, end);
      at = end;
    }
  }

  /** Appends a large buffer as a chunk of its own, without copying it. The buffer must never change. */
  appendWithoutCopy(bytes: Buffer): void {
    // Copy the bytes that precede it. They are usually just a key, and would otherwise keep a whole chunk in memory.
    const preceding = Buffer.allocUnsafeSlow(this.#at);
    this.#chunk.copy(preceding);
    this.#at = 0;
    this.#full.push(preceding, bytes);
  }

  #finishChunk(): void {
    this.#full.push(this.#chunk.subarray(0, this.#at));
    this.#chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    this.#at = 0;
  }
}

/**
 * An incremental decoder of `ChunkWriter` output, in chunks of any size. It yields when it needs more input, and is resumed with the next
 * chunk.
 */
export type ChunkDecoder<T> = Generator<undefined, T, Uint8Array>;

/** Decodes numbers and strings from a snapshot of the store that arrives as a sequence of byte chunks. */
export class ChunkReader {
  #chunk: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Yields for further snapshot chunks until the next `length` bytes are buffered. Call it before reading those bytes. */
  *awaitBytes(length: number): ChunkDecoder<void> {
    if (this.#at + length <= this.#chunk.length) return;
    const parts = [this.#chunk.subarray(this.#at)];
    for (let missing = length - parts[0]!.length; missing > 0; missing -= parts.at(-1)!.length) {
      const { buffer, byteOffset, byteLength } = yield;
      parts.push(Buffer.from(buffer, byteOffset, byteLength));
    }
    this.#chunk = Buffer.concat(parts);
    this.#at = 0;
  }

  u32(): number {
    this.#at += 4;
    return this.#chunk.readUInt32LE(this.#at - 4);
  }

  f64(): number {
    this.#at += 8;
    return this.#chunk.readDoubleLE(this.#at - 8);
  }

  /**
   * Reads the snapshot's next key if its value is a string and both are already fully buffered. Otherwise consumes nothing and returns
   * undefined.
   */
  nextText(): PackedText | undefined {
    const [bytes, at] = [this.#chunk, this.#at];
    if (at + 16 > bytes.length) return undefined;
    const [keyLength, valueLength, deadline] = [bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4), bytes.readDoubleLE(at + 8)];
    // Check that key and value are fully buffered. This also rejects lists and other collections, whose length field holds a type tag that
    // is larger than any chunk.
    const end = at + 16 + keyLength + valueLength;
    if (end > bytes.length) return undefined;
    this.#at = end;
    return { bytes, from: at + 16, keyLength, valueLength, deadline };
  }

  text(length: number): string {
    this.#at += length;
    return this.#chunk.toString('latin1', this.#at - length, this.#at);
  }
}
