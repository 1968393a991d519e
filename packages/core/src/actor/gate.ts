import { concat, defer, from, type ObservableInput } from 'rxjs';
import { errorFrom, StorageError } from '../errors.js';
import type { Address } from './address.js';
import type { Envelope, Message } from './envelope.js';
import { lengthOf, type MaybeInPieces, withPieces } from './pieces.js';

/** A record on its way to the node's log. */
export interface JournalRecord {
  /** Names the actor, as `group/role`. */
  readonly role: string;
  readonly bytes: Uint8Array;
}

/** What the gate asks of a storage. */
export interface Journal {
  /**
   * Where `covers` of a checkpoint is in the log, if others write to that too, each with positions of its own. Asked as soon as all below it is durable;
   * `checkpoint` is then called with what it returned, perhaps much later. Absent: there is no other writer.
   */
  placeOf?(covers: number): number;
  append(records: readonly JournalRecord[]): ObservableInput<unknown>;
  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): ObservableInput<unknown>;
  freeBytes?(): number;
}

/** What one actor has under way at the gate. */
export class Persistence {
  /** The batch that holds the actor's newest record; what it sends waits for that. */
  batch: Batch | undefined;
  /** The position after that record: a checkpoint covers what is below it, and no gathering record of another actor. */
  end = 0;
  checkpointing = false;
  /** Replaces what it persisted until now, as soon as no checkpoint is in progress. */
  replacement: Iterable<Uint8Array> | undefined;

  constructor(readonly role: string) {}
}

interface Checkpoint {
  readonly owner: Persistence;
  readonly self: Address;
  readonly covers: number;
  readonly state: Iterable<Uint8Array>;
  readonly then?: Message;
  readonly after?: () => ObservableInput<unknown>;
}

/** The most that waits for the disk, in bytes of records and in messages: beyond it, nothing is taken that would add to it. */
const MOST_BYTES = 64 * 1024 * 1024;
const MOST_SENDS = 65_536;

class Batch {
  readonly records: JournalRecord[] = [];
  bytes = 0;
  readonly sends: Envelope[] = [];
  readonly checkpoints: Checkpoint[] = [];
  /** The position after its last record. */
  end = 0;
  durable = false;
}

/**
 * The write-ahead rule of every protocol, in one place: a send leaves only once everything its actor persisted before it, in any
 * turn, is durable. Records of all actors gather while an append is in flight and leave as the next one: group commit.
 */
export class Gate {
  #gathering = new Batch();
  #inFlight: Batch | undefined;
  /** Records that wait for an append which something else causes. */
  readonly #lazy: { readonly owner: Persistence; readonly record: Uint8Array }[] = [];
  readonly #start: number;
  #position: number;

  /**
   * `position`: of the next record. `release` is given each envelope that may leave and, if it had to wait, the position below which the
   * records are that it waited for. `wake` asks for a turn; `fail` stops the node. `durable` is called after each append, with the position
   * below which all records are durable now, and how many the append had.
   */
  constructor(
    private readonly journal: Journal,
    position: number,
    private readonly release: (envelope: Envelope, awaited?: number) => void,
    private readonly wake: () => void,
    private readonly fail: (error: Error) => void,
    private readonly durable?: (below: number, records: number) => void,
  ) {
    this.#start = position;
    this.#position = position;
  }

  /** Records that are not durable yet. */
  get pending(): number {
    return this.#gathering.records.length + (this.#inFlight?.records.length ?? 0);
  }

  /** The disk takes less than is persisted, or nothing. */
  get isFull(): boolean {
    const [next, now] = [this.#gathering, this.#inFlight];
    return next.bytes + (now?.bytes ?? 0) >= MOST_BYTES || next.sends.length + (now?.sends.length ?? 0) >= MOST_SENDS;
  }

  /** Whether what the actor sends now would wait. */
  holds({ batch }: Persistence): boolean {
    return batch !== undefined && !batch.durable;
  }

  persist(owner: Persistence, record: MaybeInPieces): void {
    this.#gatherLazy();
    this.#gather(owner, record);
  }

  persistLazily(owner: Persistence, record: Uint8Array): void {
    this.#lazy.push({ owner, record });
  }

  #gatherLazy(): void {
    if (this.#lazy.length > 0) for (const { owner, record } of this.#lazy.splice(0)) this.#gather(owner, record);
  }

  #gather(owner: Persistence, record: MaybeInPieces): void {
    const { role } = owner;
    this.#gathering.records.push(record instanceof Uint8Array ? { role, bytes: record } : withPieces({ role }, 'bytes', record));
    this.#gathering.bytes += lengthOf(record);
    owner.end = this.#gathering.end = ++this.#position;
    owner.batch = this.#gathering;
  }

  send(owner: Persistence, envelope: Envelope): void {
    if (this.holds(owner)) owner.batch?.sends.push(envelope);
    else this.release(envelope);
  }

  checkpoint(owner: Persistence, self: Address, state: Iterable<Uint8Array>, then?: Message, after?: () => ObservableInput<unknown>): void {
    if (owner.checkpointing) throw new Error(`${owner.role} began a checkpoint before its last one was durable`);
    owner.checkpointing = true;
    const covers = owner.batch === undefined ? this.#start : owner.end;
    const checkpoint = { owner, self, covers, state, ...(then && { then }), ...(after && { after }) };
    if (this.holds(owner)) owner.batch?.checkpoints.push(checkpoint);
    else this.#write(checkpoint);
  }

  /** Nothing that `owner` has persisted is needed any more, except `retain`. It may be called at any time. */
  clear(owner: Persistence, self: Address, retain: Iterable<Uint8Array> = []): void {
    owner.replacement = owner.checkpointing ? retain : undefined;
    if (!owner.checkpointing) this.checkpoint(owner, self, retain);
  }

  /** Starts an append of what gathered, if none is in flight. Releases before it returns if that completes synchronously. */
  flush(): void {
    while (this.#inFlight === undefined && this.#gathering.records.length > 0) {
      this.#gatherLazy();
      const batch = this.#gathering;
      this.#inFlight = batch;
      this.#gathering = new Batch();
      let synchronous = true;
      from(this.journal.append(batch.records)).subscribe({
        error: (error) => this.fail(storageFailure('append to', error)),
        complete: () => {
          this.#durable(batch);
          if (!synchronous) this.wake();
        },
      });
      synchronous = false;
    }
  }

  #durable(batch: Batch): void {
    batch.durable = true;
    this.#inFlight = undefined;
    this.durable?.(batch.end, batch.records.length);
    for (const envelope of batch.sends) this.release(envelope, batch.end);
    for (const checkpoint of batch.checkpoints) this.#write(checkpoint);
  }

  #write({ owner, self, covers, state, then, after }: Checkpoint): void {
    const place = this.journal.placeOf?.(covers) ?? covers;
    // Called outside a turn too: a throw must fail the node there as well.
    const writing = defer(() => this.journal.checkpoint(owner.role, place, state));
    (after === undefined ? writing : concat(defer(after), writing)).subscribe({
      error: (error) => this.fail(storageFailure('write a checkpoint to', error)),
      complete: () => {
        owner.checkpointing = false;
        if (then !== undefined) this.release({ from: self, to: self, message: then });
        if (owner.replacement !== undefined) this.clear(owner, self, owner.replacement);
        this.wake();
      },
    });
  }
}

/** `what`: half a sentence, such as "append to". */
export const storageFailure = (what: string, thrown: unknown): Error => {
  const cause = errorFrom(thrown);
  return cause instanceof StorageError
    ? cause
    : new StorageError('STORAGE_FAILED', `could not ${what} the storage: ${cause.message}; the node stops, and acknowledges nothing more`, {
        cause,
      });
};
