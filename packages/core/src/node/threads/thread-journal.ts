import { Observable, type SchedulerLike } from 'rxjs';
import type { Journal, JournalRecord } from '../../actor/gate.js';
import type { FromThread, Records } from './messages.js';
import { pack } from './packed.js';
import type { Parcel } from './parcel.js';

/** So many bytes of a checkpoint are read out, or for so many ms, before the event loop has its turn. */
const PIECES_BYTES = 1024 * 1024;
const LONGEST = 5;

/** The log of the node, as a thread writes to it. */
export class ThreadJournal implements Journal {
  readonly #appends: (() => void)[] = [];
  readonly #checkpoints = new Map<string, () => void>();
  #places = 0;

  constructor(
    private readonly parcel: Parcel<FromThread>,
    private readonly scheduler: SchedulerLike,
    readonly freeBytes: () => number,
    /** Runs work that reads the state. */
    private readonly inBulk: (work: () => void) => void,
  ) {}

  append(records: readonly JournalRecord[]): Observable<never> {
    return new Observable((subscriber) => {
      this.#appends.push(() => subscriber.complete());
      const packed = packedRecords(records);
      this.parcel.add('records', packed);
      this.parcel.own(packed.bytes.bytes.buffer);
    });
  }

  /** Returns the number under which the other thread remembers it. */
  placeOf(covers: number): number {
    const place = this.#places++;
    this.parcel.add('places', [place, covers]);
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
            if (size > PIECES_BYTES || this.scheduler.now() - begun > LONGEST) break;
          }
          const bytes = pack(arrays);
          const isLast = next.done === true;
          this.parcel.add('pieces', { role, place, bytes, isLast });
          this.parcel.own(bytes.bytes.buffer);
          if (!isLast) subscriber.add(this.scheduler.schedule(() => this.inBulk(read), 1));
        } catch (error) {
          subscriber.error(error);
        }
      };
      this.inBulk(read);
    });
  }

  /** So many appends have become durable. */
  durable(appends: number): void {
    for (const done of this.#appends.splice(0, appends)) done();
  }

  /** The checkpoint of that role has. */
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
