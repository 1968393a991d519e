import { from } from 'rxjs';
import { storageFailure } from '../../actor/durability-gate.js';
import type { FromThread, Records, ToThread } from './messages.js';
import { unpack } from './packed.js';
import type { PortBatcher } from './port-batcher.js';
import type { JournalWriter, SharedJournal } from './shared-journal.js';

/** Writes the records and checkpoints of one worker to the node's log, and acknowledges them. */
export class WorkerWriter {
  readonly #writer: JournalWriter;
  /** The chunks received so far of each checkpoint, by the id of its log position. */
  readonly #pieces = new Map<number, Uint8Array[]>();
  /** Positions in the shared log, by the id that the worker assigned to them. */
  readonly #places = new Map<number, number>();

  constructor(
    private readonly journal: SharedJournal,
    private readonly portBatcher: PortBatcher<ToThread>,
    private readonly failed: (error: Error) => void,
  ) {
    this.#writer = journal.writer();
  }

  write({ places = [], records = [], pieces = [] }: FromThread): void {
    // Resolve the positions first, because the records in the same message come after them.
    for (const [place, covers] of places) this.#places.set(place, this.#writer.placeOf(covers));
    for (const each of records)
      this.#writer.append(recordsOf(each)).subscribe({
        error: (error) => this.failed(storageFailure('append to', error)),
        complete: () => {
          const { next } = this.portBatcher;
          next.durable = (next.durable ?? 0) + 1;
        },
      });
    for (const { role, place, bytes, isLast } of pieces) {
      const state = this.#pieces.get(place) ?? [];
      this.#pieces.set(place, state);
      for (const piece of unpack(bytes)) state.push(piece);
      if (!isLast) continue;
      const at = this.#places.get(place) as number;
      for (const known of [this.#pieces, this.#places]) known.delete(place);
      from(this.journal.checkpoint(role, at, state)).subscribe({
        error: (error) => this.failed(storageFailure('write a checkpoint to', error)),
        complete: () => this.portBatcher.add('saved', role),
      });
    }
  }
}

const recordsOf = ({ roles, of, bytes }: Records) =>
  unpack(bytes).map((record, i) => ({ role: roles[of[i] as number] as string, bytes: record }));
