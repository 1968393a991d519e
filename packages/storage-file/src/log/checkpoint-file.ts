import { crc32 } from '@synod/core/internal';
import type { DiskFile } from '@synod/core/storage';
import type { CheckpointAllocator } from './checkpoint-space-admission.js';
import { getUint64, setUint64, viewOf } from './frame.js';
import { type Steps, wait } from './observable-coroutines.js';

/**
 * The header of a checkpoint file. The file's layout is:
 *
 *     header: SYNC | checksum | covers (8) | length of the role's name (4) | the name
 *     piece:  length (4) | checksum | bytes          repeated for each chunk
 *     footer: ffffffff   | checksum | pieces (8)     followed by the end of the file
 *
 * Each checksum also covers the length before it, and is seeded with the previous checksum. The first is seeded with a salt derived from
 * the node's generation and the file number. So a modified, missing, duplicated or reordered chunk breaks the chain, and another node's
 * file fails validation.
 */
export interface CheckpointHeader {
  readonly role: string;
  /** A log position. The checkpoint replaces all earlier records of its role (such as an acceptor). */
  readonly covers: number;
}

const MAGIC = 0x434e_5953;
const FIXED_HEADER_BYTES = 20;
const BLOCK_HEADER_BYTES = 8;
const FOOTER_BYTES = 16;
const FOOTER_MARKER = 0xffff_ffff;
/**
 * Max bytes of small chunks to coalesce into one write: 64 KiB plus a chunk header. The buffer starts small, because most checkpoints are
 * small.
 */
const MAX_COALESCED_WRITE_BYTES = (64 << 10) + BLOCK_HEADER_BYTES;
const FIRST_BUFFER_BYTES = 4 << 10;
const READ_BYTES = 4 << 20;

const utf8 = new TextEncoder();
const text = new TextDecoder();

/** Writes a checkpoint file: header, chunks, then footer. Small chunks are coalesced, and one write is in flight at a time. */
export class CheckpointWriter {
  #checksum: number;
  #chunkCount = 0;
  #buffer = new Uint8Array(FIRST_BUFFER_BYTES);
  #buffered = 0;
  #position = 0;

  constructor(
    private readonly write: DiskFile['write'],
    salt: number,
    private readonly allocate: CheckpointAllocator,
  ) {
    this.#checksum = salt;
  }

  *header({ role, covers }: CheckpointHeader): Steps<void> {
    const name = utf8.encode(role);
    const bytes = new Uint8Array(FIXED_HEADER_BYTES + name.length);
    const view = viewOf(bytes);
    view.setUint32(0, MAGIC, true);
    setUint64(view, 8, covers);
    view.setUint32(16, name.length, true);
    bytes.set(name, FIXED_HEADER_BYTES);
    this.#checksum = crc32(bytes, this.#checksum, 8);
    view.setUint32(4, this.#checksum, true);
    yield* this.#add(bytes);
  }

  *chunk(bytes: Uint8Array): Steps<void> {
    this.#chunkCount++;
    const header = new Uint8Array(BLOCK_HEADER_BYTES);
    const view = viewOf(header);
    view.setUint32(0, bytes.length, true);
    this.#checksum = crc32(bytes, crc32(header, this.#checksum, 0, 4));
    view.setUint32(4, this.#checksum, true);
    yield* this.#add(header);
    yield* this.#add(bytes);
  }

  *footer(): Steps<void> {
    const bytes = new Uint8Array(FOOTER_BYTES);
    const view = viewOf(bytes);
    view.setUint32(0, FOOTER_MARKER, true);
    setUint64(view, 8, this.#chunkCount);
    view.setUint32(4, crc32(bytes, crc32(bytes, this.#checksum, 0, 4), 8), true);
    yield* this.#add(bytes);
    yield* this.#flush();
  }

  *#add(bytes: Uint8Array): Steps<void> {
    if (this.#buffered + bytes.length > MAX_COALESCED_WRITE_BYTES) yield* this.#flush();
    if (bytes.length > MAX_COALESCED_WRITE_BYTES) {
      yield* this.allocate(bytes.length, () => this.write(this.#position, bytes));
      this.#position += bytes.length;
    } else {
      const end = this.#buffered + bytes.length;
      if (end > this.#buffer.length) this.#grow(end);
      this.#buffer.set(bytes, this.#buffered);
      this.#buffered = end;
    }
  }

  #grow(minBytes: number): void {
    const grown = new Uint8Array(Math.min(MAX_COALESCED_WRITE_BYTES, 2 * minBytes));
    grown.set(this.#buffer.subarray(0, this.#buffered));
    this.#buffer = grown;
  }

  *#flush(): Steps<void> {
    yield* this.allocate(this.#buffered, () => this.write(this.#position, this.#buffer.subarray(0, this.#buffered)));
    this.#position += this.#buffered;
    this.#buffered = 0;
  }
}

/** Reads a checkpoint file sequentially, in windows. The returned chunks are views of the windows, so nothing is copied. */
export class CheckpointReader {
  #checksum: number;
  #window: Uint8Array = new Uint8Array(0);
  #at = 0;
  #windowEnd = 0;

  constructor(
    readonly file: DiskFile,
    salt: number,
    /** Creates the error for corruption at a byte offset of the file. */
    readonly corruptionError: (offset: number) => Error,
  ) {
    this.#checksum = salt;
  }

  *header(): Steps<CheckpointHeader> {
    const fixed = yield* this.#readBytes(FIXED_HEADER_BYTES, 0);
    const view = viewOf(fixed);
    if (view.getUint32(0, true) !== MAGIC) throw this.corruptionError(0);
    const name = yield* this.#readBytes(view.getUint32(16, true), 0);
    this.#checksum = crc32(name, crc32(fixed, this.#checksum, 8));
    if (this.#checksum !== view.getUint32(4, true)) throw this.corruptionError(0);
    return { role: text.decode(name), covers: getUint64(view, 8) };
  }

  *chunks(): Steps<Uint8Array[]> {
    const chunks: Uint8Array[] = [];
    for (;;) {
      const start = this.#position;
      const header = yield* this.#readBytes(BLOCK_HEADER_BYTES, start);
      const view = viewOf(header);
      const length = view.getUint32(0, true);
      const isFooter = length === FOOTER_MARKER;
      const chunk = yield* this.#readBytes(isFooter ? FOOTER_BYTES - BLOCK_HEADER_BYTES : length, start);
      this.#checksum = crc32(chunk, crc32(header, this.#checksum, 0, 4));
      if (this.#checksum !== view.getUint32(4, true)) throw this.corruptionError(start);
      if (!isFooter) chunks.push(chunk);
      else if (getUint64(viewOf(chunk), 0) !== chunks.length || this.#position !== this.file.size) throw this.corruptionError(start);
      else return chunks;
    }
  }

  /** File offset of the next read. */
  get #position(): number {
    return this.#windowEnd - this.#window.length + this.#at;
  }

  /** Returns the next `length` bytes. `start` is the offset of the enclosing block, for error messages. */
  *#readBytes(length: number, start: number): Steps<Uint8Array> {
    if (this.#at + length > this.#window.length) {
      const position = this.#position;
      this.#window = yield* wait(this.file.read(position, Math.min(Math.max(length, READ_BYTES), this.file.size - position)));
      this.#at = 0;
      this.#windowEnd = position + this.#window.length;
      if (this.#window.length < length) throw this.corruptionError(start);
    }
    this.#at += length;
    return this.#window.subarray(this.#at - length, this.#at);
  }
}
