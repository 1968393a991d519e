import { bytesText } from '../../text/format.js';
import type { Invocation } from '../command-interface.js';

/** Min interval in ms between progress updates on a terminal. */
const TERMINAL_INTERVAL_MS = 250;
/** Min interval in ms between progress lines when standard error is not a terminal. */
const LOG_INTERVAL_MS = 5000;
/** Min size in bytes of a file whose integrity check takes long enough to be announced. */
const SLOW_CHECK_BYTES = 32 * 1024 * 1024;

/** Reports progress on standard error: in place on a terminal, and otherwise as a line every few seconds. */
export class ProgressLine {
  #shownAt = Date.now();
  #isOnScreen = false;

  constructor(private readonly printError: Invocation['printError']) {}

  show(text: string): void {
    const { isTTY, columns } = process.stderr;
    if (Date.now() - this.#shownAt < (isTTY ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS)) return;
    this.#shownAt = Date.now();
    this.#isOnScreen = isTTY;
    if (isTTY) process.stderr.write(`\r${text.slice(0, (columns || 80) - 1)}\x1b[K`);
    else this.printError(text);
  }

  /** Announces the integrity check of a large file, during which no progress can be shown. */
  announceCheck(bytes: number): void {
    if (bytes < SLOW_CHECK_BYTES) return;
    this.clear();
    this.printError(`checking ${bytesText(bytes)} for damage`);
  }

  clear(): void {
    if (this.#isOnScreen) process.stderr.write('\r\x1b[K');
  }
}
