import type { PackedText } from './record-block.js';

const CHUNK_BYTES = 64 << 10;

/** Writes a snapshot into consecutive chunks. The caller takes the chunks as they fill. */
export class ChunkWriter {
  #full: Buffer[] = [];
  // Allocate outside Node's buffer pool: a chunk may be kept for a long time, and must not keep the pool alive.
  #piece = Buffer.allocUnsafeSlow(CHUNK_BYTES);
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
    this.#next();
    return this.takeFull();
  }

  u32(value: number): void {
    if (this.#at + 4 > CHUNK_BYTES) this.#next();
    this.#at = this.#piece.writeUInt32LE(value, this.#at);
  }

  f64(value: number): void {
    if (this.#at + 8 > CHUNK_BYTES) this.#next();
    this.#at = this.#piece.writeDoubleLE(value, this.#at);
  }

  /** Writes the chars of a string without a length prefix. The reader must know the length. */
  text(text: string): void {
    for (let from = 0; from < text.length; ) {
      if (this.#at === CHUNK_BYTES) this.#next();
      const to = Math.min(text.length, from + CHUNK_BYTES - this.#at);
      this.#at += this.#piece.write(from === 0 && to === text.length ? text : text.slice(from, to), this.#at, 'latin1');
      from = to;
    }
  }

  /** Like `text`, for a range of bytes. */
  copy(bytes: Buffer, from: number, to: number): void {
    for (let at = from; at < to; ) {
      if (this.#at === CHUNK_BYTES) this.#next();
      const end = Math.min(to, at + CHUNK_BYTES - this.#at);
      this.#at += bytes.copy(this.#piece, this.#at, at, end);
      at = end;
    }
  }

  #next(): void {
    this.#full.push(this.#piece.subarray(0, this.#at));
    this.#piece = Buffer.allocUnsafeSlow(CHUNK_BYTES);
    this.#at = 0;
  }
}

/**
 * An incremental decoder of `ChunkWriter` output, in chunks of any size. It yields when it needs more input, and is resumed with the next
 * chunk.
 */
export type ChunkDecoder<T> = Generator<undefined, T, Uint8Array>;

/** Reads numbers and strings from the chunks of a snapshot. */
export class ChunkReader {
  #piece: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Waits until `length` bytes are buffered. Must be called before they are read. */
  *need(length: number): ChunkDecoder<void> {
    if (this.#at + length <= this.#piece.length) return;
    const parts = [this.#piece.subarray(this.#at)];
    for (let missing = length - parts[0]!.length; missing > 0; missing -= parts.at(-1)!.length) {
      const { buffer, byteOffset, byteLength } = yield;
      parts.push(Buffer.from(buffer, byteOffset, byteLength));
    }
    this.#piece = Buffer.concat(parts);
    this.#at = 0;
  }

  u32(): number {
    this.#at += 4;
    return this.#piece.readUInt32LE(this.#at - 4);
  }

  f64(): number {
    this.#at += 8;
    return this.#piece.readDoubleLE(this.#at - 8);
  }

  /** Reads the next entry if it is a string and is completely buffered. Otherwise returns undefined. */
  nextText(): PackedText | undefined {
    const [bytes, at] = [this.#piece, this.#at];
    if (at + 16 > bytes.length) return undefined;
    const [keyLength, valueLength, deadline] = [bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4), bytes.readDoubleLE(at + 8)];
    // A collection has a type tag in place of the value's length. It exceeds any chunk, so the check below also rejects collections.
    const end = at + 16 + keyLength + valueLength;
    if (end > bytes.length) return undefined;
    this.#at = end;
    return { bytes, from: at + 16, keyLength, valueLength, deadline };
  }

  text(length: number): string {
    this.#at += length;
    return this.#piece.toString('latin1', this.#at - length, this.#at);
  }
}
