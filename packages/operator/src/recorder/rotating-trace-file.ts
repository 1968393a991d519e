import { readFileSync, rmSync } from 'node:fs';
import { appendFile, mkdir, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { TraceHeader } from './format.js';

/** Max time in ms for which a line is buffered, so that lines that arrive together are written together. */
const FLUSH_DELAY_MS = 500;
/** Size in characters at which the file is rotated. The previous file is kept. */
const MAX_FILE_CHARS = 1 << 20;
const ROTATED_SUFFIX = '.before';

/**
 * Continuously appends the rare events of a trace, such as elections and node events, to a file. A killed process cannot save its in-memory
 * trace, so this file is all that remains of it. Votes are excluded: they are too frequent, and the Paxos log has them.
 */
export class RotatingTraceFile {
  #lines = '';
  #size = Number.POSITIVE_INFINITY;
  /** Set until its flush has completed, so that at most one write waits for a hung disk. */
  #timer: NodeJS.Timeout | undefined;
  #flushing: Promise<void> | undefined;
  #hasEnded = false;

  constructor(
    private readonly path: string,
    private readonly header: () => TraceHeader,
  ) {}

  /** Appends an event, given as one line of JSON. Drops it if the disk is a whole file behind. */
  add(line: string): void {
    if (this.#hasEnded || this.#lines.length > MAX_FILE_CHARS) return;
    this.#lines += `${line}\n`;
    this.#scheduleFlush();
  }

  /** Stops writing and deletes the files, at a clean stop. Never blocks or rejects, but does not resolve while the disk hangs. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    await this.#flushing;
    await Promise.allSettled(this.#paths.map((path) => rm(path, { force: true })));
  }

  /** Like `end`, for a process that has saved its full trace and is about to exit. */
  endSync(): void {
    // In case the process continues, and a write in flight creates the file again.
    void this.end();
    this.#removeSync();
  }

  /**
   * If the previous process was killed, removes the files that it left and returns their contents as a trace. Must be called before `add`.
   */
  takeLeftover(): string | undefined {
    const texts = this.#paths.map(readOrEmpty);
    this.#removeSync();
    const lines = texts.flatMap((text) => text.split('\n').slice(0, -1));
    const [first, ...others] = lines;
    if (first === undefined || others.length === 0) return undefined;
    try {
      const header = JSON.parse(first) as TraceHeader;
      const { node, clock } = header;
      const events = others.filter((line) => !line.startsWith('{"kind":'));
      const { at } = JSON.parse(events.at(-1) ?? first) as { readonly at?: number };
      const last = at ?? clock.at;
      const time = clock.time - clock.at + last;
      // An idle node records nothing, so the process may have run long after its last event.
      const period = `between ${new Date(time).toISOString()} and its restart at ${new Date().toISOString()}`;
      const why = `the process of node ${node} was killed or exited without a clean stop, at an unknown time ${period}`;
      const finalHeader: TraceHeader = { ...header, why, clock: { at: last, time } };
      return `${[JSON.stringify(finalHeader), ...events].join('\n')}\n`;
    } catch {
      // A machine crash may have left a truncated file.
      return undefined;
    }
  }

  #scheduleFlush(): void {
    if (this.#lines === '' || this.#hasEnded) return;
    this.#timer ??= setTimeout(() => {
      this.#flushing = this.#flush();
    }, FLUSH_DELAY_MS).unref();
  }

  /** Writes the buffered lines. On a hung disk, a synchronous write would block the event loop, and with it the node's probes. */
  async #flush(): Promise<void> {
    let text = this.#lines;
    this.#lines = '';
    try {
      if (this.#size > MAX_FILE_CHARS) {
        text = `${JSON.stringify(this.header())}\n${text}`;
        await this.#rotate();
      }
      if (!this.#hasEnded) await appendFile(this.path, text, { mode: 0o600 });
      this.#size += text.length;
    } catch {
      // Drop the lines if the disk is full or missing. The node reports disk problems itself.
    }
    this.#timer = undefined;
    this.#scheduleFlush();
  }

  async #rotate(): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true });
    if (Number.isFinite(this.#size)) await rename(this.path, this.path + ROTATED_SUFFIX);
    this.#size = 0;
  }

  /** The older file comes first. */
  get #paths(): readonly string[] {
    return [this.path + ROTATED_SUFFIX, this.path];
  }

  #removeSync(): void {
    for (const path of this.#paths) rmSync(path, { force: true });
  }
}

const readOrEmpty = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};
