import { RefusedError, StorageError } from '@synod/core';
import { batchesOf } from '../../encoding/batches.js';
import { STORE_LIMITS } from '../limits.js';
import { DamagedFileError, type FileStats, InconsistentFileError, type KeyValueFile, type KeyWrite } from './key-value-file.js';
import { encodeRow, FIRST_KEY, LAST_KEY, type Row, SEPARATOR } from './row-encoding.js';
import { RowReader } from './row-reader.js';
import { Scrubber } from './scrubber.js';

/** A difference between a table and its file. Without `row`, it removes the key, or all keys from there to before `end`. */
export interface Change {
  readonly key: string;
  readonly row?: Row | undefined;
  readonly end?: string;
  /** Called once the file has this change and all earlier ones. */
  readonly onWritten?: (() => void) | undefined;
}

/** Lists the changes that a table had when they were captured. With `onlyPending`, it omits those that were written or replaced since. */
export type CapturedChanges = (onlyPending: boolean) => Iterable<Change>;

function* changesOfAll(parts: readonly CapturedChanges[], onlyPending: boolean): Iterable<Change> {
  for (const changes of parts) yield* changes(onlyPending);
}

/** Joins captured changes. A generator function that is created for each checkpoint would deoptimize every loop that reads from it. */
export const joinChanges =
  (...parts: CapturedChanges[]): CapturedChanges =>
  (onlyPending) =>
    changesOfAll(parts, onlyPending);

/** A change as a checkpoint holds it: the encoded row, null for a removal, or the end of a removed range. */
export type EncodedChange = readonly [key: string, value: Uint8Array | null | string, onWritten?: (() => void) | undefined];

/** Identifies a file, and the contents that a checkpoint expects of it. */
export interface FileReference {
  readonly name: string;
  /** The file must have had this many transactions. */
  readonly writes: number;
  /** The number of the checkpoint. The file must have no change of a later one. */
  readonly checkpoint: number;
}

/** Turns the failures of one file into reports for an operator. */
export interface FileReporter {
  /** The free space of the file's disk. */
  freeBytes(): number;
  /** Logs a problem with which the node keeps serving. Returns the whole message. */
  warn(problem: string): string;
  /** Stops the node, because it needs a row that it cannot read. */
  stop(cause: unknown): StorageError;
  /** Stops the node, and keeps its next start from using the file. */
  condemn(cause: DamagedFileError): StorageError;
}

/** A snapshot that keeps the file from reusing pages. */
interface Pin {
  /** The estimated size of further writes that fit into the pages which were free when the snapshot began. */
  spareBytes: number;
  end(reason?: string): void;
}

/** The estimated size of the pages that a write copies, besides its value. */
const WRITE_OVERHEAD_BYTES = 8192;
const PIN_ENDED =
  'grows with every write during a copy or backup, and would fill the disk, so this node has ended the transfer. Free up disk space, or use a faster destination';

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function* encodeChanges(changes: Iterable<Change>): Iterable<EncodedChange> {
  for (const { key, row, end, onWritten } of changes) yield [key, row === undefined ? (end ?? null) : encodeRow(key, row), onWritten];
}

export const sizeOfChange = ([key, value]: readonly [string, { readonly length: number } | null, ...unknown[]]): number =>
  key.length + (value?.length ?? 0);

/**
 * The rows of a store on disk. The file is never ahead of the last durable checkpoint, and has everything that the checkpoint omits.
 * Repeating a change is harmless, so the changes of a checkpoint may span many transactions.
 */
export class RowFile {
  readonly reader = new RowReader(
    () => this.#openFile,
    (cause) => this.#errorOfLookup(cause),
  );
  readonly scrubber: Scrubber;
  #writes = 0;
  /** The last checkpoint that was taken of this file. */
  #checkpoint = 0;
  readonly #pins = new Set<Pin>();
  #phase: 'open' | 'retired' | 'closed' = 'open';
  #isDiscarded = false;
  /** Serves the file's own lookups, whose callers report its failures. */
  readonly #ownReader = new RowReader(
    () => this.#openFile,
    (cause) => cause as Error,
  );

  constructor(
    private readonly file: KeyValueFile,
    private readonly reporter: FileReporter,
  ) {
    this.scrubber = new Scrubber(file, reporter);
  }

  get name(): string {
    return this.file.name;
  }

  /** False once another file has replaced this one, or the node has stopped. */
  get isInUse(): boolean {
    return this.#phase === 'open';
  }

  get isClosed(): boolean {
    return this.#phase === 'closed';
  }

  get isDiscarded(): boolean {
    return this.#isDiscarded;
  }

  get stats(): FileStats | undefined {
    return this.isClosed ? undefined : this.file.stats();
  }

  get #openFile(): KeyValueFile {
    if (this.#phase !== 'closed') return this.file;
    if (this.#isDiscarded) throw this.reporter.stop(new DamagedFileError('it was deleted to make room for a newer copy'));
    throw new StorageError('STORAGE_FAILED', 'the file of the durable actors is closed, because its node has stopped');
  }

  /** Prepares a new file. */
  initialize(): void {
    this.writeSync([[LAST_KEY, encodeRow(LAST_KEY, [''])]]);
  }

  /** Continues from a checkpoint. Returns false if the file does not belong to it. */
  resume({ writes, checkpoint }: FileReference): boolean {
    const [ownWrites, ownCheckpoint] = this.version;
    if (ownWrites < writes || ownCheckpoint > checkpoint) return false;
    [this.#writes, this.#checkpoint] = [ownWrites, checkpoint];
    this.scrubber.resume(ownWrites);
    return true;
  }

  /** The number of transactions, and the last durable checkpoint whose changes the file has received, or 0. */
  get version(): readonly [writes: number, checkpoint: number] {
    const [, writes, checkpoint] = this.#ownReader.get(FIRST_KEY) as readonly [string, number, number];
    return [writes, checkpoint];
  }

  nextCheckpoint(): FileReference {
    return { name: this.name, writes: this.#writes, checkpoint: ++this.#checkpoint };
  }

  /** Returns a reader of the rows as they are now, whose failures are `RefusedError`s (`STATE_GONE`). The caller must call `release`. */
  pin(): { readonly reader: RowReader; release(): void } {
    const pinned = this.#openFile.pin();
    let endReason = 'the file of the durable actors is closed';
    const pin: Pin = {
      spareBytes: this.file.stats().freeBytes,
      end: (reason = endReason) => {
        if (!this.#pins.delete(pin)) return;
        endReason = reason;
        pinned.release();
        if (this.#phase === 'retired') this.retire();
      },
    };
    this.#pins.add(pin);
    if (this.scrubber.isHalted) pin.end(this.scrubber.damage);
    const source = () => {
      if (this.#pins.has(pin)) return pinned;
      throw new RefusedError('STATE_GONE', endReason);
    };
    return { reader: new RowReader(source, (cause) => this.#errorOfSnapshot(cause)), release: () => pin.end() };
  }

  /** Writes changes of the last checkpoint, or those of a file that has none yet. */
  writeSync(changes: Iterable<EncodedChange>): void {
    try {
      for (const { writes, onEnd } of this.#transactionsOf(changes, this.#checkpoint)) {
        this.#openFile.writeSync(writes);
        onEnd(true);
      }
    } catch (error) {
      throw this.#errorOfWrite(error);
    }
  }

  /** Writes changes of a durable checkpoint without blocking, until they end, one fails, or the file is no longer in use. */
  write(changes: Iterable<EncodedChange>, checkpoint: number, onEnd: (error?: unknown) => void): void {
    const transactions = this.#transactionsOf(changes, checkpoint);
    const writeNext = (): void => {
      let batch: ReturnType<typeof transactions.next>['value'];
      try {
        batch = this.isInUse ? transactions.next().value : undefined;
      } catch (error) {
        return onEnd(this.#errorOfWrite(error));
      }
      if (batch === undefined) return onEnd();
      const transaction = batch;
      this.file.write(transaction.writes, (error) => {
        transaction.onEnd(error === undefined);
        if (error === undefined) writeNext();
        else onEnd(this.#errorOfWrite(error));
      });
    };
    writeNext();
  }

  /** Closes the file once no snapshot reads it. */
  retire(): void {
    this.scrubber.stop();
    if (this.#pins.size === 0) this.close();
    else if (this.#phase === 'open') this.#phase = 'retired';
  }

  /** Closes a file that the tables still refer to. A lookup then stops the node. */
  discard(): void {
    this.#isDiscarded = true;
    this.close();
  }

  close(): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'closed';
    this.scrubber.stop();
    for (const pin of this.#pins) pin.end();
    this.file.close();
  }

  #errorOfLookup(cause: unknown): Error {
    if (cause instanceof InconsistentFileError) return this.reporter.condemn(cause);
    if (cause instanceof DamagedFileError) this.scrubber.recordDamage(cause);
    return this.reporter.stop(cause);
  }

  /** The node does not need the row itself, so it keeps serving unless it cannot trust the file. */
  #errorOfSnapshot(cause: unknown): Error {
    if (cause instanceof InconsistentFileError) this.reporter.condemn(cause);
    else if (cause instanceof DamagedFileError) this.scrubber.recordDamage(cause);
    return new RefusedError('STATE_GONE', this.reporter.warn(`cannot be copied or backed up: ${messageOf(cause)}`), { cause });
  }

  /** Every start would repeat a write that damage prevents. */
  #errorOfWrite(error: unknown): unknown {
    return error instanceof DamagedFileError ? this.reporter.condemn(error) : error;
  }

  *#transactionsOf(
    changes: Iterable<EncodedChange>,
    checkpoint: number,
  ): Generator<{ writes: KeyWrite[]; onEnd(isWritten: boolean): void }, undefined> {
    for (const batch of batchesOf(this.#withoutRanges(changes), sizeOfChange, STORE_LIMITS.bytesPerWrite, STORE_LIMITS.rowsPerWrite)) {
      const writes = batch.map(([key, value]): KeyWrite => [key, value]);
      writes.push([FIRST_KEY, encodeRow(FIRST_KEY, ['', this.#writes + 1, checkpoint])]);
      if (this.#pins.size > 0) this.#endPinsIfSpaceIsShort(writes);
      this.scrubber.beforeWrite(writes);
      const onEnd = (isWritten: boolean): void => {
        if (isWritten) {
          this.#writes++;
          for (const [, , onRowWritten] of batch) onRowWritten?.();
        }
        this.scrubber.afterWrite(isWritten);
      };
      yield { writes, onEnd };
    }
  }

  /** The file never shrinks, so its free pages may take at most half of the space that the current rows leave on the disk. */
  #endPinsIfSpaceIsShort(writes: readonly KeyWrite[]): void {
    const bytes = writes.reduce((sum, write) => sum + sizeOfChange(write) + WRITE_OVERHEAD_BYTES, 0);
    const isShort = this.file.stats().freeBytes + bytes > this.reporter.freeBytes();
    for (const pin of this.#pins) {
      pin.spareBytes -= bytes;
      if (isShort && pin.spareBytes < 0) pin.end(this.reporter.warn(PIN_ENDED));
    }
  }

  /** Replaces each removed range by its keys. */
  *#withoutRanges(changes: Iterable<EncodedChange>): Iterable<readonly [...KeyWrite, onWritten?: (() => void) | undefined]> {
    for (const [start, value, onWritten] of changes) {
      if (typeof value === 'string')
        for (let from = start, keys = this.#keysOf(from, value); keys.length > 0; keys = this.#keysOf(from, value)) {
          for (const key of keys) yield [key, null];
          from = keys.at(-1) + SEPARATOR;
        }
      yield [start, typeof value === 'string' ? null : value, onWritten];
    }
  }

  #keysOf(start: string, end: string): string[] {
    return Array.from(this.#ownReader.range(start, end).take(STORE_LIMITS.rowsPerWrite), ([key]) => key);
  }
}
