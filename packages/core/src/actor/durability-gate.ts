import { concat, defer, from, type ObservableInput } from 'rxjs';
import { assertionFailed } from '../assertion.js';
import { errorFrom, StorageError } from '../errors.js';
import type { Address } from './address.js';
import { type BytesOrChunks, lengthOf, withChunks } from './chunks.js';
import type { Envelope, Message } from './envelope.js';

/** A record to be appended to the node's log. */
export interface JournalRecord {
  /** The actor that wrote the record, as `group/role`. */
  readonly role: string;
  readonly bytes: Uint8Array;
}

/** The storage operations that the gate needs. */
export interface Journal {
  /**
   * Translates a checkpoint's `covers` into a position in a log that is shared with other writers, each with its own positions. Called as
   * soon as all records below `covers` are durable; the result is passed to `checkpoint`, possibly much later. Absent if there is no other
   * writer.
   */
  placeOf?(covers: number): number;
  append(records: readonly JournalRecord[]): ObservableInput<unknown>;
  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): ObservableInput<unknown>;
  freeBytes?(): number;
}

/** One actor's pending writes at the gate. */
export class PendingWrites {
  /** The batch that holds the actor's newest record. The actor's sends wait for this batch. */
  batch: Batch | undefined;
  /**
   * The position after the actor's newest record. A checkpoint covers only records below it, and no record of another actor that is still
   * being batched.
   */
  end = 0;
  checkpointing = false;
  /** Records that replace everything the actor has persisted, as soon as no checkpoint is in progress. */
  replacement: Iterable<Uint8Array> | undefined;

  constructor(readonly role: string) {}
}

interface Checkpoint {
  readonly owner: PendingWrites;
  readonly self: Address;
  readonly covers: number;
  readonly state: Iterable<Uint8Array>;
  readonly then?: Message;
  readonly after?: () => ObservableInput<unknown>;
}

/**
 * Backpressure limits on the record bytes and the messages that wait for the disk. Beyond them, input that would add to the backlog is
 * refused.
 */
const MAX_PENDING_BYTES = 64 * 1024 * 1024;
const MAX_HELD_MESSAGES = 65_536;

class Batch {
  readonly records: JournalRecord[] = [];
  bytes = 0;
  readonly sends: Envelope[] = [];
  readonly checkpoints: Checkpoint[] = [];
  /** The position after the batch's last record. */
  end = 0;
  durable = false;
}

/**
 * Durability gate: enforces the write-ahead rule for all protocols. A message is sent only once everything that its actor persisted before
 * it, in any turn, is durable. Implements group commit: records of all actors accumulate while an append is in flight, and form the next
 * append.
 */
export class DurabilityGate {
  #gathering = new Batch();
  #inFlight: Batch | undefined;
  /** Lazy records, which wait for an append caused by another record. */
  readonly #lazy: { readonly owner: PendingWrites; readonly record: Uint8Array }[] = [];
  readonly #start: number;
  #position: number;
  /** All records below this position are durable. */
  #durableBelow: number;

  /**
   * - `position` is the position of the next record.
   * - `release` receives each envelope that may be sent and, if it had to wait, the position below which records had to be durable.
   * - `wake` requests a turn, and `fail` stops the node.
   * - `durable` is called after each append, with the position below which all records are durable, and the append's record count.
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
    this.#durableBelow = position;
  }

  /** Number of records that are not durable yet. */
  get pending(): number {
    return this.#gathering.records.length + (this.#inFlight?.records.length ?? 0);
  }

  /** True if the backlog has reached a limit, because the disk is too slow or has stalled. */
  get isFull(): boolean {
    const next = this.#gathering;
    const now = this.#inFlight;
    return next.bytes + (now?.bytes ?? 0) >= MAX_PENDING_BYTES || next.sends.length + (now?.sends.length ?? 0) >= MAX_HELD_MESSAGES;
  }

  /** Returns true if a message that the actor sends now would have to wait for the disk. */
  holds({ batch }: PendingWrites): boolean {
    return batch !== undefined && !batch.durable;
  }

  persist(owner: PendingWrites, record: BytesOrChunks): void {
    this.#gatherLazy();
    this.#gather(owner, record);
  }

  persistLazily(owner: PendingWrites, record: Uint8Array): void {
    this.#lazy.push({ owner, record });
  }

  #gatherLazy(): void {
    if (this.#lazy.length > 0) for (const { owner, record } of this.#lazy.splice(0)) this.#gather(owner, record);
  }

  #gather(owner: PendingWrites, record: BytesOrChunks): void {
    const { role } = owner;
    this.#gathering.records.push(record instanceof Uint8Array ? { role, bytes: record } : withChunks({ role }, 'bytes', record));
    this.#gathering.bytes += lengthOf(record);
    owner.end = this.#gathering.end = ++this.#position;
    owner.batch = this.#gathering;
  }

  send(owner: PendingWrites, envelope: Envelope): void {
    if (this.holds(owner)) owner.batch?.sends.push(envelope);
    else this.#sendNow(owner, envelope);
  }

  #sendNow({ end }: PendingWrites, envelope: Envelope): void {
    if (end > this.#durableBelow) assertionFailed('a message never precedes its durable record', { end, durableBelow: this.#durableBelow });
    this.release(envelope);
  }

  checkpoint(
    owner: PendingWrites,
    self: Address,
    state: Iterable<Uint8Array>,
    then?: Message,
    after?: () => ObservableInput<unknown>,
  ): void {
    if (owner.checkpointing) throw new Error(`${owner.role} began a checkpoint before its last one was durable`);
    owner.checkpointing = true;
    const covers = owner.batch === undefined ? this.#start : owner.end;
    const checkpoint = { owner, self, covers, state, ...(then && { then }), ...(after && { after }) };
    if (this.holds(owner)) owner.batch?.checkpoints.push(checkpoint);
    else this.#write(checkpoint);
  }

  /** Replaces everything that `owner` has persisted with `retain`. May be called at any time, even during a checkpoint. */
  clear(owner: PendingWrites, self: Address, retain: Iterable<Uint8Array> = []): void {
    owner.replacement = owner.checkpointing ? retain : undefined;
    if (!owner.checkpointing) this.checkpoint(owner, self, retain);
  }

  /**
   * Appends the accumulated records, unless an append is in flight. If the append completes synchronously, its messages are released before
   * this returns.
   */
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
    this.#durableBelow = batch.end;
    batch.durable = true;
    this.#inFlight = undefined;
    this.durable?.(batch.end, batch.records.length);
    for (const envelope of batch.sends) this.release(envelope, batch.end);
    for (const checkpoint of batch.checkpoints) this.#write(checkpoint);
  }

  #write({ owner, self, covers, state, then, after }: Checkpoint): void {
    const place = this.journal.placeOf?.(covers) ?? covers;
    // This also runs outside a turn, and `defer` makes a throw fail the node there too.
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

/** Wraps a thrown value in a `StorageError`. `what` is the failed operation as a phrase, such as "append to". */
export const storageFailure = (what: string, thrown: unknown): Error => {
  const cause = errorFrom(thrown);
  return cause instanceof StorageError
    ? cause
    : new StorageError(
        'STORAGE_FAILED',
        `could not ${what} the storage: ${cause.message}. The node is stopping and acknowledges nothing more`,
        {
          cause,
        },
      );
};
