import { type CapturedChanges, encodeChanges, type RowFile } from './row-file.js';

/** The changes that a checkpoint contains, and that the file may get once the checkpoint is durable. */
export interface Flush {
  readonly file: RowFile;
  readonly checkpoint: number;
  readonly changes: CapturedChanges;
}

/** Writes the changes of durable checkpoints to their file, one checkpoint at a time and without blocking. */
export class RowFlusher {
  /** The error of the last write, until one succeeds. */
  failure: { readonly cause: unknown } | undefined;
  /** The newest checkpoint whose changes are not being written yet. It includes the unwritten changes of earlier ones. */
  #queued: Flush | undefined;
  #isWriting = false;

  constructor(private readonly observer: { onWritten(): void; onFirstFailure(cause: unknown): void }) {}

  get isIdle(): boolean {
    return !this.#isWriting && this.failure === undefined;
  }

  start(flush: Flush | undefined): void {
    this.#queued = flush;
    this.resume();
  }

  /** Starts the next write, or retries a failed one. */
  resume(): void {
    const flush = this.#queued;
    if (flush === undefined || this.#isWriting) return;
    [this.#queued, this.#isWriting] = [undefined, true];
    flush.file.write(encodeChanges(flush.changes(true)), flush.checkpoint, (cause) => {
      this.#isWriting = false;
      if (cause === undefined || !flush.file.isInUse) {
        this.failure = undefined;
        this.observer.onWritten();
        return this.resume();
      }
      if (this.failure === undefined) this.observer.onFirstFailure(cause);
      this.failure = { cause };
      this.#queued ??= flush;
    });
  }

  /** Forgets the unwritten changes, because a snapshot has replaced the tables. */
  reset(): void {
    this.#queued = this.failure = undefined;
  }
}
