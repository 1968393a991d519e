import { read, readSync } from 'node:fs';
import type { DatabaseFileHandles } from './database-file-handles.js';

const WINDOW_BYTES = 2 * 1024 * 1024;
/**
 * Number of file blocks (windows) to prefetch. It is enough to hide 0.1 s of disk latency, but below the size of Node's thread pool,
 * because the log also needs threads.
 */
const PREFETCH_WINDOWS = 3;

interface Window {
  readonly at: number;
  readonly bytes: Uint8Array;
  isRead: boolean;
}

/** Reads a file sequentially from the start. Prefetches on the thread pool, so that a slow disk does not stall the node. */
export class ReadAhead {
  /** The block of the file (window) that is being consumed, followed by the prefetched ones. */
  readonly #windows: Window[] = [];
  /**
   * Buffers of consumed windows, for reuse. Fresh buffers would survive until a full garbage collection, and take up 60 MB in the meantime.
   */
  readonly #freeBuffers: Uint8Array[] = [];
  #prefetchOffset = 0;
  #offset = 0;

  constructor(
    private readonly handles: DatabaseFileHandles,
    private readonly end: number,
  ) {
    this.#prefetch();
  }

  /** Returns the file's next `length` bytes, which must lie within one prefetch block (window). The caller may modify them. */
  take(length: number): Uint8Array {
    const at = this.#offset;
    this.#offset += length;
    const [current] = this.#windows as [Window];
    const start = at - current.at;
    const bytes = current.isRead ? current.bytes.slice(start, start + length) : new Uint8Array(length);
    if (!current.isRead) readSync(this.handles.file, bytes, 0, length, at);
    if (this.#offset >= current.at + WINDOW_BYTES) {
      this.#windows.shift();
      // Reuse only a window whose read has completed, since a thread may still be writing to any other.
      if (current.isRead) this.#freeBuffers.push(current.bytes);
      this.#prefetch();
    }
    return bytes;
  }

  #prefetch(): void {
    while (this.#windows.length <= PREFETCH_WINDOWS && this.#prefetchOffset < this.end) {
      const length = Math.min(WINDOW_BYTES, this.end - this.#prefetchOffset);
      const window: Window = { at: this.#prefetchOffset, bytes: this.#freeBuffers.pop() ?? new Uint8Array(length), isRead: false };
      this.#prefetchOffset += length;
      this.#windows.push(window);
      this.handles.retain();
      read(this.handles.file, window.bytes, 0, length, window.at, (error, count) => {
        // After an error or a short read, leave the block unread: `take` then reads synchronously and throws any error. A short read is
        // harmless, because pages that are not in the database file yet are in the WAL.
        window.isRead = error === null && count === length;
        this.handles.release();
      });
    }
  }
}
