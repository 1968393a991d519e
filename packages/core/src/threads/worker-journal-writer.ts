import { from } from 'rxjs';
import { storageFailure } from '../actor/durability-gate.js';
import type { FromThread, RecordsToAppend, ToThread } from './messages.js';
import { unpack } from './packed-buffers.js';
import type { PortBatcher } from './port-batcher.js';
import type { JournalWriter, SharedJournal } from './shared-journal.js';

/** Writes the records and checkpoints of one worker to the node's log, and acknowledges them. */
export class WorkerJournalWriter {
  /** The size of the chunks that the storage has not written yet. */
  checkpointBytes = 0;
  readonly #writer: JournalWriter;
  /** The chunks received so far of each incomplete checkpoint, keyed by the id that the worker gave to the checkpoint's log position. */
  readonly #chunks = new Map<number, Uint8Array[]>();
  /** The position in the node's shared log that each of the worker's checkpoints covers, keyed by the id that the worker assigned. */
  readonly #positions = new Map<number, number>();

  /** The worker's `keepsUnsynced`. */
  #keepsUnsynced = false;

  constructor(
    private readonly journal: SharedJournal,
    private readonly portBatcher: PortBatcher<ToThread>,
    private readonly onFailure: (error: Error) => void,
  ) {
    this.#writer = journal.createWriter();
  }

  write({ places = [], records = [], pieces = [], unsynced = new Map() }: FromThread): void {
    for (const [role, bytes] of unsynced) {
      const isKept = this.journal.keepUnsynced({ role, bytes });
      if (isKept !== this.#keepsUnsynced) this.portBatcher.next.keepsUnsynced = this.#keepsUnsynced = isKept;
    }
    // Translate the checkpoints' log positions before appending, because the records in the same message were written after these
    // positions.
    for (const [place, covers] of places) this.#positions.set(place, this.#writer.sharedPositionOf(covers));
    for (const each of records)
      this.#writer.append(recordsOf(each)).subscribe({
        error: (error) => this.onFailure(storageFailure('append to', error)),
        complete: () => {
          const { next } = this.portBatcher;
          next.durable = (next.durable ?? 0) + 1;
        },
      });
    for (const { role, place, bytes, isLast } of pieces) {
      const state = this.#chunks.getOrInsert(place, []);
      for (const chunk of unpack(bytes)) state.push(chunk);
      this.checkpointBytes += bytes.bytes.length;
      if (!isLast) continue;
      const size = state.reduce((sum, { length }) => sum + length, 0);
      const at = this.#positions.get(place) as number;
      for (const map of [this.#chunks, this.#positions]) map.delete(place);
      from(this.journal.checkpoint(role, at, state)).subscribe({
        error: (error) => this.onFailure(storageFailure('write a checkpoint to', error)),
        complete: () => {
          this.checkpointBytes -= size;
          this.portBatcher.add('saved', role);
        },
      });
    }
  }
}

const recordsOf = ({ roles, of, bytes }: RecordsToAppend) =>
  unpack(bytes).map((record, i) => ({ role: roles[of[i] as number] as string, bytes: record }));
