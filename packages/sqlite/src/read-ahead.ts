import { read, readSync } from 'node:fs';
import type { OpenFile } from './open-file.js';

const WINDOW = 2 * 1024 * 1024;
/** Windows that are read before they are needed: enough for a disk that is 0.1 s late, and fewer than Node has threads, which the log needs too. */
const AHEAD = 3;

interface Window {
  readonly at: number;
  readonly bytes: Uint8Array;
  isRead: boolean;
}

/** Reads a file from its beginning. What comes next is read by threads, since the disk may be late, and the node would stand still. */
export class ReadAhead {
  /** The present one first. */
  readonly #windows: Window[] = [];
  /** Of windows that were taken. New ones would live long enough to wait for a full collection, and take 60 MB meanwhile. */
  readonly #free: Uint8Array[] = [];
  #begun = 0;
  #at = 0;

  constructor(
    private readonly opened: OpenFile,
    private readonly end: number,
  ) {
    this.#readOn();
  }

  /** So many bytes, within one window, which the caller may change. */
  take(length: number): Uint8Array {
    const at = this.#at;
    this.#at += length;
    const [now] = this.#windows as [Window];
    const begin = at - now.at;
    const bytes = now.isRead ? now.bytes.slice(begin, begin + length) : new Uint8Array(length);
    if (!now.isRead) readSync(this.opened.file, bytes, 0, length, at);
    if (this.#at >= now.at + WINDOW) {
      this.#windows.shift();
      // A thread may still write to one that is not read.
      if (now.isRead) this.#free.push(now.bytes);
      this.#readOn();
    }
    return bytes;
  }

  #readOn(): void {
    while (this.#windows.length <= AHEAD && this.#begun < this.end) {
      const length = Math.min(WINDOW, this.end - this.#begun);
      const window: Window = { at: this.#begun, bytes: this.#free.pop() ?? new Uint8Array(length), isRead: false };
      this.#begun += length;
      this.#windows.push(window);
      this.opened.use();
      read(this.opened.file, window.bytes, 0, length, window.at, (error, count) => {
        // Otherwise it is read once more, and then throws. What is not in the file yet is in the WAL.
        window.isRead = error === null && count === length;
        this.opened.release();
      });
    }
  }
}
