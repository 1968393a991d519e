import { errorFrom } from '@synod/core';
import type { Disk, DiskFile } from '@synod/core/storage';
import { EMPTY } from 'rxjs';
import { type CheckpointHeader, CheckpointReader, CheckpointWriter } from './checkpoint-file.js';
import { type CheckpointAllocator, isSingleUseIterable } from './checkpoint-space-admission.js';
import type { DiskSpaceBudget } from './disk-space-budget.js';
import { corruptCheckpointError, missingFileError, storageFailed } from './errors.js';
import { saltOf } from './frame.js';
import { checkpointFiles, removeTemporaryFor, TEMPORARY_SUFFIX } from './log-files.js';
import type { Manifest, ManifestData } from './manifest.js';
import { type Steps, wait } from './observable-coroutines.js';

export interface Checkpoint extends CheckpointHeader {
  readonly pieces: Iterable<Uint8Array>;
}

interface StoredCheckpoint extends CheckpointHeader {
  readonly number: number;
}

/** Bytes written between syncs of a checkpoint. One large sync at the end would stall the log, which syncs every record. */
const SYNC_INTERVAL_BYTES = 1 << 20;
/** Max time in ms for which a checkpoint serializes chunks for one write, which blocks the node. */
const MAX_CATCH_UP_MS = 10;
/** Max number of concurrent checkpoints that do so, because their pauses and buffers add up. A group has two: acceptor and learner. */
const MAX_CATCH_UP_WRITERS = 4;

/**
 * Stores the newest checkpoint of each role (such as an acceptor) in its own file, under an increasing number. A checkpoint is written
 * under a temporary name, synced and renamed, and the directory is synced. Then the manifest (`CONTENTS`) lists it as active, and only then
 * is the previous one deleted. A file that is not listed is left over from an interruption, and is removed.
 */
export class CheckpointStore {
  readonly #newest = new Map<string, StoredCheckpoint>();
  #lastNumber = 0;
  #openWriters = 0;

  constructor(
    readonly budget: DiskSpaceBudget,
    readonly generation: string,
  ) {}

  get disk(): Disk {
    return this.budget.disk;
  }

  get label(): string {
    return this.budget.options.label;
  }

  /** File numbers of the checkpoints in use: the newest one of each role. */
  get numbers(): readonly number[] {
    return Array.from(this.#newest.values(), ({ number }) => number);
  }

  /**
   * Loads the newest checkpoint of each role from the files listed in `activeNumbers`, or from all files if the data predates the manifest.
   * Appends to `obsoleteFiles` the names of the remaining files, which a crash left undeleted or never activated.
   */
  *recover(names: readonly string[], activeNumbers: readonly number[] | undefined, obsoleteFiles: string[]): Steps<Checkpoint[]> {
    const onDisk = checkpointFiles.numbers(names);
    const found = new Set(onDisk);
    const missing = activeNumbers?.find((number) => !found.has(number));
    if (missing !== undefined) throw missingFileError(this.label, checkpointFiles.name(missing), 'DAMAGED_CHECKPOINT');
    this.#lastNumber = onDisk.at(-1) ?? 0;
    for (const number of activeNumbers ?? onDisk) {
      const header = yield* this.#withReader(number, (reader) => reader.header());
      this.#newest.set(header.role, { ...header, number });
    }
    const { budget } = this;
    const checkpoints: Checkpoint[] = [];
    for (const { number } of this.#newest.values()) {
      budget.lifecycle.check();
      const readNow = rangeReaderOf(this.disk, checkpointFiles.name(number), this.label);
      checkpoints.push(
        yield* this.#withReader(number, function* (reader) {
          const header = yield* reader.header();
          budget.checkpoints.recordSize(header.role, reader.file.size);
          return { ...header, pieces: yield* reader.chunks(readNow) };
        }),
      );
    }
    for (const number of this.numbers) found.delete(number);
    for (const number of found) obsoleteFiles.push(checkpointFiles.name(number));
    return checkpoints;
  }

  /** Writes and activates a checkpoint, pulling `state` chunk by chunk. Throws as soon as the storage has failed or is closing. */
  *write(header: CheckpointHeader, state: Iterable<Uint8Array>, manifest: Manifest<ManifestData>): Steps<void> {
    const { disk, budget } = this;
    const number = ++this.#lastNumber;
    const name = checkpointFiles.name(number);
    yield* budget.checkpoint(header.role, state, {
      write: (pieces, take) => this.#writeTemporary(header, number, pieces, take),
      giveUp: () => removeTemporaryFor(budget, name),
    });
    budget.lifecycle.check();
    yield* budget.take(() => disk.rename(name + TEMPORARY_SUFFIX, name));
    yield* budget.take(() => disk.syncDirectory());
    const older = this.#newest.get(header.role);
    this.#newest.set(header.role, { ...header, number });
    manifest.facts.checkpoints = this.numbers;
    yield* manifest.saveBothCopies();
    if (older) yield* budget.take(() => disk.remove(checkpointFiles.name(older.number)));
  }

  *#writeTemporary(header: CheckpointHeader, number: number, pieces: Iterable<Uint8Array>, take: CheckpointAllocator): Steps<void> {
    const { scheduler } = this.budget.options;
    const file = yield* take(0, () => this.disk.open(checkpointFiles.name(number) + TEMPORARY_SUFFIX, 'create'));
    // A sync that fails on a full disk may lose the unsynced data. If the checkpoint's chunks can be iterated only once, they could not be
    // written again, so make each write durable before the next.
    const isDurable = isSingleUseIterable(pieces);
    const sync = (): Steps<unknown> => take(0, () => (isDurable ? EMPTY : file.sync()));
    this.#openWriters++;
    try {
      const write: DiskFile['write'] = (position, bytes) => (isDurable ? file.writeDurably(position, bytes) : file.write(position, bytes));
      const writer = this.#pacedWriter(write, number, take);
      yield* writer.header(header);
      let unsynced = 0;
      for (const chunk of pieces) {
        yield* writer.chunk(chunk);
        unsynced += chunk.length;
        if (unsynced >= SYNC_INTERVAL_BYTES) {
          const syncStartedAt = scheduler.now();
          yield* sync();
          // Pause for as long as the sync took, to leave half of the disk time to the log.
          yield* this.budget.rest(scheduler.now() - syncStartedAt);
          unsynced = 0;
        }
        this.budget.lifecycle.check();
      }
      yield* writer.footer();
      this.budget.lifecycle.check();
      yield* sync();
    } finally {
      this.#openWriters--;
      yield* wait(file.close());
    }
  }

  /**
   * Returns a writer that fills each write for as long as the previous one took. On a busy node, a write takes a whole turn of the event
   * loop, in which the log grows by a batch, so the log would outgrow a checkpoint that wrote one chunk at a time.
   */
  #pacedWriter(write: DiskFile['write'], number: number, take: CheckpointAllocator): CheckpointWriter {
    const { scheduler } = this.budget.options;
    let catchUpUntil = Number.NEGATIVE_INFINITY;
    const timedTake: CheckpointAllocator = function* (bytes, operation) {
      const startedAt = scheduler.now();
      const result = yield* take(bytes, operation);
      const now = scheduler.now();
      catchUpUntil = now + Math.min(MAX_CATCH_UP_MS, now - startedAt);
      return result;
    };
    const isCatchingUp = (): boolean => this.#openWriters <= MAX_CATCH_UP_WRITERS && scheduler.now() < catchUpUntil;
    return new CheckpointWriter(write, this.#salt(number), timedTake, isCatchingUp);
  }

  *#withReader<T>(number: number, read: (reader: CheckpointReader) => Steps<T>): Steps<T> {
    const name = checkpointFiles.name(number);
    const file = yield* wait(this.disk.open(name, 'existing'));
    try {
      return yield* read(new CheckpointReader(file, this.#salt(number), (offset) => corruptCheckpointError(this.label, name, offset)));
    } finally {
      yield* wait(file.close());
    }
  }

  #salt(number: number): number {
    return saltOf(`${this.generation}/checkpoint`, number);
  }
}

/** Returns a function that reads a range of a file synchronously, if the disk can. */
const rangeReaderOf = (disk: Disk, name: string, label: string) => {
  const read = disk.readRangeNow?.bind(disk, name);
  if (read === undefined) return undefined;
  return (position: number, length: number): Uint8Array => {
    try {
      return read(position, length);
    } catch (error) {
      throw storageFailed(label, errorFrom(error));
    }
  };
};
