import { readSync } from 'node:fs';
import { RefusedError } from '@synod/core';
import type { PageOverlay } from './database-copier.js';
import type { DatabaseFileHandles } from './database-file-handles.js';
import type { Connection } from './driver-types.js';
import { connect } from './load-driver.js';
import { PageChecksums } from './page-checksums.js';
import { ReadAhead } from './read-ahead.js';

const CHUNK_BYTES = 64 * 1024;

/**
 * Streams a consistent snapshot of a database's pages in chunks while writes continue. While `reader` holds its read transaction, SQLite
 * does not checkpoint newer frames into the file, and resets the WAL only if it was already fully checkpointed.
 */
export class PageStream implements IterableIterator<Uint8Array> {
  /** The connection that pins the snapshot; undefined once iteration has ended. */
  #reader: Connection | undefined;
  readonly #pageBytes: number;
  readonly #pageCount: number;
  /** WAL offset of the newest content of each page that is not yet checkpointed into the file. */
  readonly #walOffsets: ReadonlyMap<number, number>;
  readonly #readAhead: ReadAhead;
  readonly #damageOf: ReturnType<PageChecksums['verifier']>;
  #nextPage = 1;

  constructor(
    private readonly handles: DatabaseFileHandles,
    private readonly overlay: PageOverlay,
    private readonly onEnd: () => void,
    private readonly onCorruption: (error: Error) => void,
  ) {
    const reader = connect(handles.path, { readonly: true });
    this.#reader = reader;
    reader.exec('BEGIN');
    reader.prepare('SELECT next FROM _synod').get();
    this.#pageBytes = reader.pragma('page_size', { simple: true }) as number;
    this.#pageCount = reader.pragma('page_count', { simple: true }) as number;
    // Read the WAL's frame counts only after the read transaction has pinned the snapshot. If they were read earlier and a WAL checkpoint
    // finished in between, the transaction would not protect those frames from being overwritten.
    this.#walOffsets = handles.pendingPages();
    this.#damageOf = new PageChecksums(handles).verifier(this.#pageCount);
    handles.retain();
    this.#readAhead = new ReadAhead(handles, this.#pageCount * this.#pageBytes);
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<Uint8Array> {
    const [first, size] = [this.#nextPage, this.#pageBytes];
    if (first > this.#pageCount) return this.return();
    if (this.#reader === undefined)
      throw new RefusedError('STATE_GONE', 'the snapshot of the database was closed before all of it was read');
    const pages = Math.min(Math.max(1, Math.floor(CHUNK_BYTES / size)), this.#pageCount - first + 1);
    const chunk = this.#readAhead.take(pages * size);
    for (let i = 0; i < pages; i++) {
      const at = this.#walOffsets.get(first + i);
      const replacement = this.overlay.get(first + i);
      if (replacement !== undefined) chunk.set(replacement, i * size);
      else if (at !== undefined) readSync(this.handles.wal, chunk, i * size, size, at);
      else this.#verify(first + i, chunk.subarray(i * size, (i + 1) * size));
    }
    this.#nextPage += pages;
    return { done: false, value: chunk };
  }

  /** The receiver computes new checksums, which would hide the damage. */
  #verify(page: number, bytes: Uint8Array): void {
    const damage = this.#damageOf(page, bytes);
    if (damage === undefined) return;
    this.return();
    this.onCorruption(Object.assign(new Error(damage), { code: 'SQLITE_CORRUPT' }));
    throw new RefusedError('STATE_GONE', `the database is damaged: ${damage}`);
  }

  return(): IteratorResult<Uint8Array> {
    if (this.#reader !== undefined) {
      this.#reader.close();
      this.#reader = undefined;
      this.handles.release();
      this.onEnd();
    }
    return { done: true, value: undefined };
  }
}
