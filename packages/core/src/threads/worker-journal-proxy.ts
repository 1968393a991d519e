import { Observable, type SchedulerLike } from 'rxjs';
import type { Journal, JournalRecord } from '../actor/durability-gate.js';
import type { ThreadPort } from '../api/thread-port.js';
import type { FromThread, RecordsToAppend } from './messages.js';
import { pack } from './packed-buffers.js';
import type { PortBatcher } from './port-batcher.js';

/** Max bytes of a checkpoint to read before yielding to the event loop. */
const MAX_READ_SLICE_BYTES = 1024 * 1024;
/** Max time in ms to spend reading a checkpoint before yielding to the event loop. */
const MAX_READ_SLICE_MS = 5;

/** A worker's proxy for the node's log: forwards appends and checkpoints to the main thread. */
export class WorkerJournalProxy implements Journal {
  readonly #appends: (() => void)[] = [];
  readonly #checkpoints = new Map<string, () => void>();
  #nextPositionId = 0;
  /** True if the main thread has kept the last unsynced record. Until then, such records are also synced. */
  keepsUnsynced = false;

  constructor(
    private readonly port: Pick<ThreadPort, 'post'>,
    private readonly portBatcher: PortBatcher<FromThread>,
    private readonly scheduler: SchedulerLike,
    readonly freeBytes: () => number,
    /** Runs work that reads the state and may take long, after notifying the watchdog so that it is not mistaken for a hang. */
    private readonly runAsBulkWork: (work: () => void) => void,
  ) {}

  append(records: readonly JournalRecord[]): Observable<never> {
    return new Observable((subscriber) => {
      this.#appends.push(() => subscriber.complete());
      const packed = packedRecords(records);
      this.portBatcher.add('records', packed);
      this.portBatcher.addTransferable(packed.bytes.bytes.buffer);
    });
  }

  /** The main thread keeps the record before it forwards the messages that follow it. */
  keepUnsynced(record: JournalRecord, isUrgent = false): boolean {
    const unsynced = (this.portBatcher.next.unsynced ??= new Map());
    unsynced.set(record.role, record.bytes.slice());
    if (isUrgent) this.port.post({ unsynced } satisfies FromThread, []);
    return this.keepsUnsynced;
  }

  /**
   * Returns an id that stands for this worker's log position `covers` in a later `checkpoint` call. Only the main thread can translate it
   * to a position in the shared log.
   */
  sharedPositionOf(covers: number): number {
    const positionId = this.#nextPositionId++;
    this.portBatcher.add('places', [positionId, covers]);
    return positionId;
  }

  checkpoint(role: string, positionId: number, state: Iterable<Uint8Array>): Observable<never> {
    return new Observable((subscriber) => {
      this.#checkpoints.set(role, () => subscriber.complete());
      const chunks = state[Symbol.iterator]();
      const read = (): void => {
        try {
          const startedAt = this.scheduler.now();
          const arrays: Uint8Array[] = [];
          let size = 0;
          let next = chunks.next();
          for (; !next.done; next = chunks.next()) {
            arrays.push(next.value);
            size += next.value.length;
            if (size > MAX_READ_SLICE_BYTES || this.scheduler.now() - startedAt > MAX_READ_SLICE_MS) break;
          }
          const bytes = pack(arrays);
          const isLast = next.done === true;
          this.portBatcher.add('pieces', { role, place: positionId, bytes, isLast });
          this.portBatcher.addTransferable(bytes.bytes.buffer);
          if (!isLast) subscriber.add(this.scheduler.schedule(() => this.runAsBulkWork(read), 1));
        } catch (error) {
          subscriber.error(error);
        }
      };
      this.runAsBulkWork(read);
    });
  }

  /**
   * Called when the main thread reports that this worker's oldest log writes are durable. Completes that number (`appends`) of pending
   * writes.
   */
  onDurable(appends: number): void {
    for (const done of this.#appends.splice(0, appends)) done();
  }

  /** Completes the pending checkpoint of `role`, which has become durable. */
  onCheckpointSaved(role: string): void {
    const done = this.#checkpoints.get(role);
    this.#checkpoints.delete(role);
    done?.();
  }
}

const packedRecords = (records: readonly JournalRecord[]): RecordsToAppend => {
  const roles = new Map<string, number>();
  const of = new Uint32Array(records.length);
  for (const [i, { role }] of records.entries()) {
    const number = roles.getOrInsertComputed(role, () => roles.size);
    of[i] = number;
  }
  return { roles: [...roles.keys()], of, bytes: pack(records.map(({ bytes }) => bytes)) };
};
