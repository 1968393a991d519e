import { from, Observable, type ObservableInput } from 'rxjs';
import type { Journal, JournalRecord } from '../../actor/durability-gate.js';

/** One of several writers to a shared log. Each numbers its records with its own positions. */
export interface JournalWriter {
  append(records: readonly JournalRecord[]): Observable<never>;
  /** Translates one of this writer's positions to a position in the shared log; see `Journal.placeOf`. */
  placeOf(covers: number): number;
}

/** Maps a run of a writer's records, starting at its position `own`, to the shared log, starting at `shared`. */
interface PositionRange {
  readonly own: number;
  readonly shared: number;
}

/**
 * Number of stretches kept per writer. A checkpoint covers the newest batch that was durable when it started, or an earlier batch after
 * which its role has written nothing. Older stretches are therefore not needed.
 */
const MAX_RANGES_PER_WRITER = 4;

interface Append {
  readonly records: readonly JournalRecord[];
  /** Called with the position of the first record in the shared log. */
  begins(at: number): void;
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

  /** `position` is the position of the next record in the log. */
  constructor(
    private readonly journal: Journal,
    private readonly position: number,
  ) {
    this.#end = position;
  }

  /** Creates a writer, whose positions start at the log's initial position. */
  writer(): JournalWriter {
    const { position } = this;
    const stretches: PositionRange[] = [{ own: position, shared: position }];
    let own = position;
    const append = (records: readonly JournalRecord[]): Observable<never> =>
      new Observable((subscriber) => {
        const begins = (shared: number): void => {
          stretches.push({ own, shared });
          if (stretches.length > MAX_RANGES_PER_WRITER) stretches.shift();
          own += records.length;
        };
        this.#append({ records, begins, done: () => subscriber.complete(), failed: (error) => subscriber.error(error) });
      });
    const placeOf = (covers: number): number => {
      const last = stretches.findLast((stretch) => stretch.own < covers);
      return last === undefined ? (stretches[0] as PositionRange).shared : last.shared + covers - last.own;
    };
    return { append, placeOf };
  }

  /** Writes a checkpoint; see `Journal.checkpoint`. */
  checkpoint(role: string, place: number, state: Iterable<Uint8Array>): ObservableInput<unknown> {
    return this.journal.checkpoint(role, place, state);
  }

  /** The storage's free space in bytes; see `ActorContext.freeBytes`. */
  get freeBytes(): number {
    return this.journal.freeBytes?.() ?? Number.POSITIVE_INFINITY;
  }

  /** Creates the journal for the actors of the main thread. */
  own(): Journal {
    const { append, placeOf } = this.writer();
    const { journal } = this;
    return {
      append,
      placeOf,
      checkpoint: (role, place, state) => journal.checkpoint(role, place, state),
      ...(journal.freeBytes !== undefined && { freeBytes: () => journal.freeBytes!() }),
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
    for (const { records, begins } of appends) {
      begins(this.#end);
      this.#end += records.length;
    }
    let isSynchronous = true;
    from(this.journal.append(appends.flatMap(({ records }) => records))).subscribe({
      // Nothing more is written after an error, and the writers that receive it stop the node.
      error: (error) => {
        for (const { failed } of appends) failed(error);
      },
      complete: () => {
        this.#isWriting = false;
        for (const { done } of appends) done();
        if (!isSynchronous) while (!this.#isWriting && this.#waiting.length > 0) this.#write();
      },
    });
    isSynchronous = false;
  }
}
