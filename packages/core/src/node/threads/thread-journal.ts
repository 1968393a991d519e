import { Observable, type SchedulerLike } from 'rxjs';
import type { Journal, JournalRecord } from '../../actor/durability-gate.js';
import type { FromThread, Records } from './messages.js';
import { pack } from './packed.js';
import type { PortBatcher } from './port-batcher.js';

/** Max bytes of a checkpoint to read before yielding to the event loop. `MAX_READ_SLICE_MS` is the corresponding time limit, in ms. */
const MAX_READ_SLICE_BYTES = 1024 * 1024;
const MAX_READ_SLICE_MS = 5;

/** A worker's proxy for the node's log: forwards appends and checkpoints to the main thread. */
export class ThreadJournal implements Journal {
  readonly #appends: (() => void)[] = [];
  readonly #checkpoints = new Map<string, () => void>();
  #places = 0;

  constructor(
    private readonly portBatcher: PortBatcher<FromThread>,
    private readonly scheduler: SchedulerLike,
    readonly freeBytes: () => number,
    /** Runs work that reads the state, announcing it to the watchdog as bulk work. */
    private readonly inBulk: (work: () => void) => void,
  ) {}

  append(records: readonly JournalRecord[]): Observable<never> {
    return new Observable((subscriber) => {
      this.#appends.push(() => subscriber.complete());
      const packed = packedRecords(records);
      this.portBatcher.add('records', packed);
      this.portBatcher.own(packed.bytes.bytes.buffer);
    });
  }

  /** Returns the id under which the main thread stores the shared log's position for `covers`. */
  placeOf(covers: number): number {
    const place = this.#places++;
    this.portBatcher.add('places', [place, covers]);
    return place;
  }

  checkpoint(role: string, place: number, state: Iterable<Uint8Array>): Observable<never> {
    return new Observable((subscriber) => {
      this.#checkpoints.set(role, () => subscriber.complete());
      const pieces = state[Symbol.iterator]();
      const read = (): void => {
        try {
          const begun = this.scheduler.now();
          const arrays: Uint8Array[] = [];
          let size = 0;
          let next = pieces.next();
          for (; !next.done; next = pieces.next()) {
            arrays.push(next.value);
            size += next.value.length;
            if (size > MAX_READ_SLICE_BYTES || this.scheduler.now() - begun > MAX_READ_SLICE_MS) break;
          }
          const bytes = pack(arrays);
          const isLast = next.done === true;
          this.portBatcher.add('pieces', { role, place, bytes, isLast });
          this.portBatcher.own(bytes.bytes.buffer);
          if (!isLast) subscriber.add(this.scheduler.schedule(() => this.inBulk(read), 1));
        } catch (error) {
          subscriber.error(error);
        }
      };
      this.inBulk(read);
    });
  }

  /** Completes the oldest `appends` pending appends, which have become durable. */
  durable(appends: number): void {
    for (const done of this.#appends.splice(0, appends)) done();
  }

  /** Completes the pending checkpoint of `role`, which has become durable. */
  saved(role: string): void {
    const done = this.#checkpoints.get(role);
    this.#checkpoints.delete(role);
    done?.();
  }
}

const packedRecords = (records: readonly JournalRecord[]): Records => {
  const roles = new Map<string, number>();
  const of = new Uint32Array(records.length);
  for (const [i, { role }] of records.entries()) {
    let number = roles.get(role);
    if (number === undefined) roles.set(role, (number = roles.size));
    of[i] = number;
  }
  return { roles: [...roles.keys()], of, bytes: pack(records.map(({ bytes }) => bytes)) };
};
