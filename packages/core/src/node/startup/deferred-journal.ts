import { catchError, concat, defer, EMPTY, ignoreElements, type Observable, type ObservableInput, throwError } from 'rxjs';
import { type Journal, type JournalRecord, storageFailure } from '../../actor/durability-gate.js';

/**
 * A journal that keeps all writes in memory until `flush$` completes, and then passes them through. It acknowledges them at once, so no
 * role whose safety depends on its records may send a message before that.
 */
export class DeferredJournal implements Journal {
  readonly freeBytes?: () => number;
  #isDeferring = true;
  readonly #records: JournalRecord[] = [];
  /** The newest checkpoint of each role. */
  readonly #checkpoints = new Map<string, { readonly covers: number; readonly chunks: readonly Uint8Array[] }>();

  constructor(private readonly journal: Journal) {
    if (journal.freeBytes !== undefined) this.freeBytes = journal.freeBytes.bind(journal);
  }

  append(records: readonly JournalRecord[]): ObservableInput<unknown> {
    if (!this.#isDeferring) return this.journal.append(records);
    for (const record of records) this.#records.push(record);
    return EMPTY;
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): ObservableInput<unknown> {
    if (!this.#isDeferring) return this.journal.checkpoint(role, covers, state);
    this.#checkpoints.set(role, { covers, chunks: [...state] });
    return EMPTY;
  }

  keepUnsynced(record: JournalRecord, isUrgent?: boolean): boolean {
    return !this.#isDeferring && this.journal.keepUnsynced?.(record, isUrgent) === true;
  }

  /** Makes the deferred writes durable, including those that arrive meanwhile. */
  flush$(): Observable<never> {
    return defer(() => {
      const records = this.#records.splice(0);
      const checkpoints = [...this.#checkpoints];
      this.#checkpoints.clear();
      this.#isDeferring = records.length + checkpoints.length > 0;
      if (!this.#isDeferring) return EMPTY;
      const writes$ = concat(
        defer(() => (records.length === 0 ? EMPTY : this.journal.append(records))),
        ...checkpoints.map(([role, { covers, chunks }]) => defer(() => this.journal.checkpoint(role, covers, chunks))),
      ).pipe(
        ignoreElements(),
        catchError((error) => throwError(() => storageFailure('write to', error))),
      );
      return concat(writes$, this.flush$());
    });
  }
}
