import { read, readSync } from 'node:fs';
import type { DatabaseFileHandles } from './database-file-handles.js';

const WINDOW_BYTES = 2 * 1024 * 1024;
/**
 * Number of windows to prefetch: enough to hide 0.1 s of disk latency, but fewer than Node's thread pool has threads, since the log also
 * needs them.
 */
const PREFETCH_WINDOWS = 3;

interface Window {
  readonly at: number;
  readonly bytes: Uint8Array;
  isRead: boolean;
}

/** Reads a file sequentially from the start. Prefetches on the thread pool, so that a slow disk does not stall the node. */
export class ReadAhead {
  /** The current window, followed by the prefetched ones. */
  readonly #windows: Window[] = [];
  /**
   * Buffers of consumed windows, for reuse. Fresh buffers would survive until a full garbage collection, and take up 60 MB in the meantime.
   */
  readonly #free: Uint8Array[] = [];
  #begun = 0;
  #at = 0;

  constructor(
    private readonly opened: DatabaseFileHandles,
    private readonly end: number,
  ) {
    this.#readOn();
  }

  /** Returns the next `length` bytes, which must lie within one window. The caller may modify them. */
  take(length: number): Uint8Array {
    const at = this.#at;
    this.#at += length;
    const [now] = this.#windows as [Window];
    const begin = at - now.at;
    const bytes = now.isRead ? now.bytes.slice(begin, begin + length) : new Uint8Array(length);
    if (!now.isRead) readSync(this.opened.file, bytes, 0, length, at);
    if (this.#at >= now.at + WINDOW_BYTES) {
      this.#windows.shift();
      // Reuse only a window whose read has completed, since a thread may still be writing to any other.
      if (now.isRead) this.#free.push(now.bytes);
      this.#readOn();
    }
    return bytes;
  }

  #readOn(): void {
    while (this.#windows.length <= PREFETCH_WINDOWS && this.#begun < this.end) {
      const length = Math.min(WINDOW_BYTES, this.end - this.#begun);
      const window: Window = { at: this.#begun, bytes: this.#free.pop() ?? new Uint8Array(length), isRead: false };
      this.#begun += length;
      this.#windows.push(window);
      this.opened.use();
      read(this.opened.file, window.bytes, 0, length, window.at, (error, count) => {
        // After an error or a short read, `take` reads again synchronously and throws any error. Pages that are not in the file yet are in
        // the WAL.
        window.isRead = error === null && count === length;
        this.opened.release();
      });
    }
  }
}
