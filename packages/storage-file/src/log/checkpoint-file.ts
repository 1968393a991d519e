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
/** The same for a checkpoint that is catching up with the log, once it has written that much. */
const MAX_CATCH_UP_WRITE_BYTES = 2 << 20;
const FIRST_BUFFER_BYTES = 4 << 10;
const READ_BYTES = 4 << 20;
/** Min size of a read on demand. */
const REREAD_BYTES = 256 << 10;

type ReadRange = (position: number, length: number) => Uint8Array;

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
    private readonly isCatchingUp: () => boolean,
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

  get #maxWriteBytes(): number {
    return this.#position >= MAX_CATCH_UP_WRITE_BYTES && this.isCatchingUp() ? MAX_CATCH_UP_WRITE_BYTES : MAX_COALESCED_WRITE_BYTES;
  }

  *#add(bytes: Uint8Array): Steps<void> {
    let maxBytes = this.#maxWriteBytes;
    if (this.#buffered + bytes.length > maxBytes) {
      yield* this.#flush();
      maxBytes = this.#maxWriteBytes;
    }
    if (bytes.length > maxBytes) {
      yield* this.allocate(bytes.length, () => this.write(this.#position, bytes));
      this.#position += bytes.length;
    } else {
      const end = this.#buffered + bytes.length;
      if (end > this.#buffer.length) this.#grow(Math.min(maxBytes, 2 * end));
      this.#buffer.set(bytes, this.#buffered);
      this.#buffered = end;
    }
  }

  #grow(length: number): void {
    const grown = new Uint8Array(length);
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

  /**
   * Verifies the chunks, and returns them. With `readNow`, those of a large file are read again at each iteration, so that a node does not
   * hold them beside the state that it restores from them. They are then valid only until the role's next checkpoint.
   */
  *chunks(readNow?: ReadRange): Steps<Iterable<Uint8Array>> {
    const [chunks, offsets, seed]: [Uint8Array[], number[], number] = [[], [this.#position], this.#checksum];
    const isReread = readNow !== undefined && this.file.size > READ_BYTES;
    for (let count = 0; ; count++) {
      const start = this.#position;
      const header = yield* this.#readBytes(BLOCK_HEADER_BYTES, start);
      const length = viewOf(header).getUint32(0, true);
      const isFooter = length === FOOTER_MARKER;
      const chunk = yield* this.#readBytes(isFooter ? FOOTER_BYTES - BLOCK_HEADER_BYTES : length, start);
      this.#checksum = verifyBlock(header, chunk, this.#checksum, start, this.corruptionError);
      if (isFooter || start - (offsets.at(-1) as number) >= REREAD_BYTES) offsets.push(start);
      if (!isFooter && !isReread) chunks.push(chunk);
      if (!isFooter) continue;
      if (getUint64(viewOf(chunk), 0) !== count || this.#position !== this.file.size) throw this.corruptionError(start);
      return isReread ? rereadChunks(readNow, offsets, seed, this.corruptionError) : chunks;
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

/** Returns the checksum of the block at `offset`, which follows one with the checksum `previous`. */
const verifyBlock = (
  header: Uint8Array,
  chunk: Uint8Array,
  previous: number,
  offset: number,
  corruptionError: (offset: number) => Error,
): number => {
  const checksum = crc32(chunk, crc32(header, previous, 0, 4));
  if (checksum !== viewOf(header).getUint32(4, true)) throw corruptionError(offset);
  return checksum;
};

/** Reads and verifies the blocks between each pair of `offsets` on demand. `seed` is the checksum of the file's header. */
const rereadChunks = (
  readNow: ReadRange,
  offsets: readonly number[],
  seed: number,
  corruptionError: (offset: number) => Error,
): Iterable<Uint8Array> => ({
  *[Symbol.iterator]() {
    let checksum = seed;
    for (let i = 1; i < offsets.length; i++) {
      const [start, end] = [offsets[i - 1] as number, offsets[i] as number];
      const window = readNow(start, end - start);
      for (let at = 0; at < end - start;) {
        const header = window.subarray(at, at + BLOCK_HEADER_BYTES);
        if (header.length < BLOCK_HEADER_BYTES) throw corruptionError(start + at);
        const chunk = window.subarray(at + BLOCK_HEADER_BYTES, at + BLOCK_HEADER_BYTES + viewOf(header).getUint32(0, true));
        checksum = verifyBlock(header, chunk, checksum, start + at, corruptionError);
        at += BLOCK_HEADER_BYTES + chunk.length;
        yield chunk;
      }
    }
  },
});
