import { readSync } from 'node:fs';
import type { DatabaseFileHandles } from './database-file-handles.js';
import { connect } from './driver.js';
import type { Connection } from './driver-types.js';
import { ReadAhead } from './read-ahead.js';

const CHUNK_BYTES = 64 * 1024;
/** Header sizes in bytes of the WAL and of each WAL frame. (https://www.sqlite.org/fileformat2.html#walformat) */
const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;

/**
 * Streams a consistent snapshot of a database's pages in chunks while writes continue. While `reader` holds its read transaction, SQLite
 * does not checkpoint newer frames into the file, and resets the WAL only if it was already fully checkpointed.
 */
export class PageStream implements IterableIterator<Uint8Array> {
  /** The connection that pins the snapshot; undefined once iteration has ended. */
  #reader: Connection | undefined;
  readonly #size: number;
  readonly #count: number;
  /** WAL offset of the newest content of each page that is not yet checkpointed into the file. */
  readonly #inWal = new Map<number, number>();
  readonly #file: ReadAhead;
  #next = 1;

  constructor(
    private readonly opened: DatabaseFileHandles,
    private readonly ended: () => void,
  ) {
    const reader = connect(opened.path, { readonly: true });
    this.#reader = reader;
    reader.exec('BEGIN');
    reader.prepare('SELECT next FROM _synod').get();
    this.#size = reader.pragma('page_size', { simple: true }) as number;
    this.#count = reader.pragma('page_count', { simple: true }) as number;
    // Read the counters only after the snapshot is pinned. If the checkpoint thread finished in between, the reader would not protect these
    // frames from being overwritten.
    const { count, moved } = opened.frames;
    // Pages that appear only in frames before `moved` are already in the database file.
    for (const [frame, page] of opened.pagesOfFrames(moved, count))
      this.#inWal.set(page, WAL_HEADER_BYTES + frame * (FRAME_HEADER_BYTES + this.#size) + FRAME_HEADER_BYTES);
    opened.use();
    this.#file = new ReadAhead(opened, this.#count * this.#size);
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<Uint8Array> {
    const [first, size] = [this.#next, this.#size];
    if (first > this.#count) return this.return();
    if (this.#reader === undefined) throw new Error('the database was closed before all of it was read');
    const pages = Math.min(Math.max(1, Math.floor(CHUNK_BYTES / size)), this.#count - first + 1);
    const piece = this.#file.take(pages * size);
    for (let i = 0; i < pages; i++) {
      const at = this.#inWal.get(first + i);
      if (at !== undefined) readSync(this.opened.wal, piece, i * size, size, at);
    }
    this.#next += pages;
    return { done: false, value: piece };
  }

  return(): IteratorResult<Uint8Array> {
    if (this.#reader !== undefined) {
      this.#reader.close();
      this.#reader = undefined;
      this.opened.release();
      this.ended();
    }
    return { done: true, value: undefined };
  }
}
