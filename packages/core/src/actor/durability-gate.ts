import { concat, defer, EMPTY, from, type ObservableInput } from 'rxjs';
import { assertionFailed } from '../assertion.js';
import { errorFrom, StorageError } from '../errors.js';
import type { Address } from './address.js';
import { type BytesOrChunks, lengthOf, withChunks } from './byte-chunks.js';
import type { Envelope, Message } from './envelope.js';

/** A record that an actor persists, to be appended to the node's write-ahead log. */
export interface JournalRecord {
  /** The actor that wrote the record, as `group/role`. */
  readonly role: string;
  readonly bytes: Uint8Array;
}

/** The storage operations that the `DurabilityGate` needs: appending records to the node's write-ahead log, and writing checkpoints. */
export interface Journal {
  /**
   * Translates `covers`, the position below which a checkpoint replaces this writer's records, into a position in a log that several
   * writers share. Called as soon as all records below `covers` are durable; the result is passed to `checkpoint`, possibly much later.
   * Absent if there is no other writer.
   */
  sharedPositionOf?(covers: number): number;
  append(records: readonly JournalRecord[]): ObservableInput<unknown>;
  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): ObservableInput<unknown>;
  /** See `Storage.keepUnsynced`. A journal in a worker thread passes an urgent record on without waiting for the current work to end. */
  keepUnsynced?(record: JournalRecord, isUrgent?: boolean): boolean;
  freeBytes?(): number;
  /** Starts timing an append. Call the returned function once the append is durable. */
  timeAppend?(): () => void;
}

/** Tracks one actor's writes that are not durable yet, so that the `DurabilityGate` can hold back its messages until they are. */
export class PendingWrites {
  /** The group-commit batch that holds the actor's newest record. The actor's messages are held until this batch is durable. */
  batch: WriteBatch | undefined;
  /**
   * The write-ahead log position after this actor's newest record. The actor's checkpoint replaces only the records below it, which
   * excludes any that other actors have added to the same append since.
   */
  end = 0;
  checkpointing = false;
  /**
   * Records from a `clear` call, which will replace everything that the actor has persisted. They wait here until the actor's checkpoint in
   * progress has completed.
   */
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
/** Number of lazy records that cause an append of their own. A node without an acceptor may never write any other record. */
const MAX_LAZY_RECORDS = 4096;

class WriteBatch {
  readonly records: JournalRecord[] = [];
  bytes = 0;
  readonly sends: Envelope[] = [];
  readonly checkpoints: Checkpoint[] = [];
  /** The position in the write-ahead log just after the last record of this group-commit batch. */
  end = 0;
  durable = false;
}

/**
 * Enforces the write-ahead rule for all protocols: a message is sent only once everything that its actor persisted before it is durable.
 * Also implements group commit: records of all actors accumulate while an append is in flight, and form the next append.
 */
export class DurabilityGate {
  #nextBatch = new WriteBatch();
  #inFlight: WriteBatch | undefined;
  /** Records that cause no disk write of their own. They join the next append that another record causes. */
  #lazyRecords: { readonly owner: PendingWrites; readonly record: Uint8Array }[] = [];
  readonly #startPosition: number;
  #position: number;
  /** All records below this position are durable. */
  #durableBelow: number;

  /**
   * - `position` is the position of the next record.
   * - `release` receives each envelope that may be sent and, if it had to wait, the position below which records had to be durable.
   * - `wake` schedules a round of message handling, and `fail` stops the node.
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
    this.#startPosition = position;
    this.#position = position;
    this.#durableBelow = position;
  }

  /** Number of records that actors have persisted but that are not durable yet: those queued, plus those in the append in flight. */
  get pending(): number {
    return this.#nextBatch.records.length + (this.#inFlight?.records.length ?? 0);
  }

  /**
   * True if the record bytes or the messages that wait for the disk have reached their limit, because the disk is too slow or has stalled.
   */
  get isFull(): boolean {
    const next = this.#nextBatch;
    const now = this.#inFlight;
    return next.bytes + (now?.bytes ?? 0) >= MAX_PENDING_BYTES || next.sends.length + (now?.sends.length ?? 0) >= MAX_HELD_MESSAGES;
  }

  /** True if `flush` would start an append. */
  get canAppend(): boolean {
    return this.#inFlight === undefined && this.#nextBatch.records.length > 0;
  }

  /** Returns true if an actor has records that are not durable yet, so that any message it sends now would be held back. */
  hasPendingRecords({ batch }: PendingWrites): boolean {
    return batch !== undefined && !batch.durable;
  }

  persist(owner: PendingWrites, record: BytesOrChunks): void {
    this.#addLazyRecords();
    this.#addToBatch(owner, record);
  }

  persistLazily(owner: PendingWrites, record: Uint8Array): void {
    if (this.#lazyRecords.push({ owner, record }) >= MAX_LAZY_RECORDS) this.#addLazyRecords();
  }

  /**
   * Like `persistLazily`, but the record survives a kill before any later message of `sender` leaves. If the storage cannot do that without
   * a sync, the messages wait for one.
   */
  persistUnsynced(owner: PendingWrites, record: Uint8Array, sender: PendingWrites, isUrgent?: boolean): void {
    if (this.journal.keepUnsynced?.({ role: owner.role, bytes: record }, isUrgent)) return this.persistLazily(owner, record);
    this.persist(owner, record);
    [sender.batch, sender.end] = [owner.batch, owner.end];
  }

  #addLazyRecords(): void {
    if (this.#lazyRecords.length === 0) return;
    for (const { owner, record } of this.#lazyRecords) this.#addToBatch(owner, record);
    this.#lazyRecords = [];
  }

  #addToBatch(owner: PendingWrites, record: BytesOrChunks): void {
    const { role } = owner;
    this.#nextBatch.records.push(record instanceof Uint8Array ? { role, bytes: record } : withChunks({ role }, 'bytes', record));
    this.#nextBatch.bytes += lengthOf(record);
    owner.end = this.#nextBatch.end = ++this.#position;
    owner.batch = this.#nextBatch;
  }

  send(owner: PendingWrites, envelope: Envelope): void {
    if (this.hasPendingRecords(owner)) owner.batch?.sends.push(envelope);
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
    if (owner.checkpointing) throw new Error(`${owner.role} started a checkpoint before its last one was durable`);
    owner.checkpointing = true;
    const covers = owner.batch === undefined ? this.#startPosition : owner.end;
    const checkpoint = { owner, self, covers, state, ...(then && { then }), ...(after && { after }) };
    if (this.hasPendingRecords(owner)) owner.batch?.checkpoints.push(checkpoint);
    else this.#writeCheckpoint(checkpoint);
  }

  /**
   * Replaces everything that one actor (`owner`) has persisted with the records in `retain`, by writing them as its checkpoint. If a
   * checkpoint is in progress, the replacement is written after it.
   */
  clear(owner: PendingWrites, self: Address, retain: Iterable<Uint8Array> = []): void {
    owner.replacement = owner.checkpointing ? retain : undefined;
    if (!owner.checkpointing) this.checkpoint(owner, self, retain);
  }

  /**
   * Appends the accumulated records, unless an append is in flight. If the append completes synchronously, its messages are released before
   * this returns.
   */
  flush(): void {
    while (this.canAppend) {
      this.#addLazyRecords();
      const batch = this.#nextBatch;
      this.#inFlight = batch;
      this.#nextBatch = new WriteBatch();
      const stopTiming = this.journal.timeAppend?.();
      const appending = this.journal.append(batch.records);
      // A storage in memory is done already, and a subscription would cost more than its append.
      if (appending === EMPTY) {
        stopTiming?.();
        this.#onBatchDurable(batch);
        continue;
      }
      let synchronous = true;
      from(appending).subscribe({
        error: (error) => this.fail(storageFailure('append to', error)),
        complete: () => {
          stopTiming?.();
          this.#onBatchDurable(batch);
          if (!synchronous) this.wake();
        },
      });
      synchronous = false;
    }
  }

  #onBatchDurable(batch: WriteBatch): void {
    this.#durableBelow = batch.end;
    batch.durable = true;
    this.#inFlight = undefined;
    this.durable?.(batch.end, batch.records.length);
    for (const envelope of batch.sends) this.release(envelope, batch.end);
    for (const checkpoint of batch.checkpoints) this.#writeCheckpoint(checkpoint);
  }

  #writeCheckpoint({ owner, self, covers, state, then, after }: Checkpoint): void {
    const position = this.journal.sharedPositionOf?.(covers) ?? covers;
    // `defer` turns a synchronous throw into a stream error, so that it fails the node even when no message handler is on the stack.
    const writing = defer(() => this.journal.checkpoint(owner.role, position, state));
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

/** Wraps a thrown value in a `StorageError`. `operation` is the failed operation as a phrase, such as "append to". */
export const storageFailure = (operation: string, thrown: unknown): Error => {
  const cause = errorFrom(thrown);
  return cause instanceof StorageError
    ? cause
    : new StorageError(
        'STORAGE_FAILED',
        `could not ${operation} the storage: ${cause.message}. The node is stopping and acknowledges nothing more`,
        {
          cause,
        },
      );
};
