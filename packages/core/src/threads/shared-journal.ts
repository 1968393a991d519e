import { from, Observable, type ObservableInput } from 'rxjs';
import type { Journal, JournalRecord } from '../actor/durability-gate.js';

/** One of several writers to a shared log. Each numbers its records with its own positions. */
export interface JournalWriter {
  append(records: readonly JournalRecord[]): Observable<never>;
  /**
   * Translates a log position in this thread's own numbering to the position in the log that all threads share; see
   * `Journal.sharedPositionOf`.
   */
  sharedPositionOf(covers: number): number;
}

/**
 * A run of one thread's consecutive records in the shared log. It starts at position `own` in the thread's numbering, and at `shared` in
 * the log's.
 */
interface PositionRange {
  readonly own: number;
  readonly shared: number;
}

/**
 * Number of recent appends per thread whose positions in the shared log are remembered, to translate the position up to which a checkpoint
 * replaces records. A few suffice: that position is in the newest append that was durable when the checkpoint started, or its role has
 * written nothing since.
 */
const MAX_RANGES_PER_WRITER = 4;

interface Append {
  readonly records: readonly JournalRecord[];
  /** Called when the write starts, with the position that the first of these records gets in the shared log. */
  onStart(at: number): void;
  done(): void;
  failed(error: unknown): void;
}

/**
 * Shares one log among the actors of several threads, each of which numbers its own records. Group commit: writes that arrive while an
 * append is in flight are merged into the next append, with a single sync.
 */
export class SharedJournal {
  #waiting: Append[] = [];
  #isWriting = false;
  #end: number;

  /** `position` is the position that the next record will get in the node's write-ahead log (`journal`). */
  constructor(
    private readonly journal: Journal,
    private readonly position: number,
  ) {
    this.#end = position;
  }

  /** Creates the writer for one thread. It numbers its own records from the position that the shared log had at startup. */
  createWriter(): JournalWriter {
    const { position } = this;
    const ranges: PositionRange[] = [{ own: position, shared: position }];
    let own = position;
    const append = (records: readonly JournalRecord[]): Observable<never> =>
      new Observable((subscriber) => {
        const onStart = (shared: number): void => {
          ranges.push({ own, shared });
          if (ranges.length > MAX_RANGES_PER_WRITER) ranges.shift();
          own += records.length;
        };
        this.#append({ records, onStart, done: () => subscriber.complete(), failed: (error) => subscriber.error(error) });
      });
    const sharedPositionOf = (covers: number): number => {
      const last = ranges.findLast((range) => range.own < covers);
      return last === undefined ? (ranges[0] as PositionRange).shared : last.shared + covers - last.own;
    };
    return { append, sharedPositionOf };
  }

  /** Writes a role's checkpoint, which replaces its records below `sharedPosition` in the log that all threads share. */
  checkpoint(role: string, sharedPosition: number, state: Iterable<Uint8Array>): ObservableInput<unknown> {
    return this.journal.checkpoint(role, sharedPosition, state);
  }

  keepUnsynced(record: JournalRecord): boolean {
    return this.journal.keepUnsynced?.(record) ?? false;
  }

  /** The storage's free space in bytes; see `ActorContext.freeBytes`. */
  get freeBytes(): number {
    return this.journal.freeBytes?.() ?? Number.POSITIVE_INFINITY;
  }

  mainThreadJournal(): Journal {
    return {
      ...this.createWriter(),
      keepUnsynced: (record) => this.keepUnsynced(record),
      checkpoint: (role, sharedPosition, state) => this.checkpoint(role, sharedPosition, state),
      freeBytes: () => this.freeBytes,
    };
  }

  #append(append: Append): void {
    this.#waiting.push(append);
    while (!this.#isWriting && this.#waiting.length > 0) this.#write();
  }

  #write(): void {
    const appends = this.#waiting;
    this.#waiting = [];
    this.#isWriting = true;
    for (const { records, onStart } of appends) {
      onStart(this.#end);
      this.#end += records.length;
    }
    const stopTiming = this.journal.timeAppend?.();
    let isSynchronous = true;
    from(this.journal.append(appends.flatMap(({ records }) => records))).subscribe({
      // After a failed append, no further append is started. Each writer is passed the error, and stops the node.
      error: (error) => {
        for (const { failed } of appends) failed(error);
      },
      complete: () => {
        stopTiming?.();
        this.#isWriting = false;
        for (const { done } of appends) done();
        if (!isSynchronous) while (!this.#isWriting && this.#waiting.length > 0) this.#write();
      },
    });
    isSynchronous = false;
  }
}
