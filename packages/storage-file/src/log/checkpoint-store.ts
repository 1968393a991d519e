import type { Disk, DiskFile } from '@synod/core/storage';
import { EMPTY } from 'rxjs';
import { type CheckpointHeader, CheckpointReader, CheckpointWriter } from './checkpoint-file.js';
import type { DiskSpaceBudget } from './disk-space-budget.js';
import { corruptCheckpointError, missingFileError } from './errors.js';
import { checkpointFiles, removeTemporaryFor, TEMPORARY_SUFFIX } from './files.js';
import { saltOf } from './frame.js';
import type { Manifest, ManifestData } from './manifest.js';
import { type CheckpointAllocator, isSingleUseIterable } from './pending-checkpoints.js';
import { type Steps, wait } from './sequence.js';

export interface Checkpoint extends CheckpointHeader {
  readonly pieces: readonly Uint8Array[];
}

interface StoredCheckpoint extends CheckpointHeader {
  readonly number: number;
}

/** Bytes written between syncs of a checkpoint. One large sync at the end would stall the log, which syncs every record. */
const SYNC_INTERVAL_BYTES = 1 << 20;

/**
 * Stores the newest checkpoint of each role in its own file, under an increasing number. A checkpoint is written under a temporary name,
 * synced and renamed, and the directory is synced. Then `CONTENTS` marks it as active, and only then is the previous one deleted. A file
 * that is not active is left over from an interruption, and is removed.
 */
export class CheckpointStore {
  readonly #newest = new Map<string, StoredCheckpoint>();
  #lastNumber = 0;

  constructor(
    readonly room: DiskSpaceBudget,
    readonly generation: string,
  ) {}

  get disk(): Disk {
    return this.room.disk;
  }

  get label(): string {
    return this.room.options.label;
  }

  /** File numbers of the active checkpoints. */
  get numbers(): readonly number[] {
    return Array.from(this.#newest.values(), ({ number }) => number);
  }

  /**
   * Loads the newest checkpoint of each role from the files listed in `inForce`, or from all files for old-format data. Appends to `others`
   * the names of the remaining files, which a crash left undeleted or never activated.
   */
  *recover(names: readonly string[], inForce: readonly number[] | undefined, others: string[]): Steps<Checkpoint[]> {
    const there = checkpointFiles.numbers(names);
    const found = new Set(there);
    const missing = inForce?.find((number) => !found.has(number));
    if (missing !== undefined) throw missingFileError(this.label, checkpointFiles.name(missing), 'DAMAGED_CHECKPOINT');
    this.#lastNumber = there.at(-1) ?? 0;
    for (const number of inForce ?? there) {
      const header = yield* this.#reading(number, (reader) => reader.header());
      this.#newest.set(header.role, { ...header, number });
    }
    const { room } = this;
    const checkpoints: Checkpoint[] = [];
    for (const { number } of this.#newest.values()) {
      room.lifecycle.check();
      checkpoints.push(
        yield* this.#reading(number, function* (reader) {
          const header = yield* reader.header();
          room.found(header.role, reader.file.size);
          return { ...header, pieces: yield* reader.pieces() };
        }),
      );
    }
    for (const number of this.numbers) found.delete(number);
    for (const number of found) others.push(checkpointFiles.name(number));
    return checkpoints;
  }

  /** Writes and activates a checkpoint, pulling `state` chunk by chunk. Throws as soon as the storage has failed or is closing. */
  *write(header: CheckpointHeader, state: Iterable<Uint8Array>, contents: Manifest<ManifestData>): Steps<void> {
    const { disk, room } = this;
    const number = ++this.#lastNumber;
    const name = checkpointFiles.name(number);
    yield* room.checkpoint(header.role, state, {
      write: (pieces, take) => this.#draft(header, number, pieces, take),
      giveUp: () => removeTemporaryFor(room, name),
    });
    room.lifecycle.check();
    yield* room.take(() => disk.rename(name + TEMPORARY_SUFFIX, name));
    yield* room.take(() => disk.syncDirectory());
    const older = this.#newest.get(header.role);
    this.#newest.set(header.role, { ...header, number });
    contents.facts.checkpoints = this.numbers;
    yield* contents.settle();
    if (older) yield* room.take(() => disk.remove(checkpointFiles.name(older.number)));
  }

  *#draft(header: CheckpointHeader, number: number, pieces: Iterable<Uint8Array>, take: CheckpointAllocator): Steps<void> {
    const { scheduler } = this.room.options;
    const file = yield* take(0, () => this.disk.open(checkpointFiles.name(number) + TEMPORARY_SUFFIX, 'create'));
    // A sync that fails on a full disk may lose the unsynced data. If the state cannot be iterated again, make each write durable before
    // the next.
    const isDurable = isSingleUseIterable(pieces);
    const sync = (): Steps<unknown> => take(0, () => (isDurable ? EMPTY : file.sync()));
    try {
      const write: DiskFile['write'] = (position, bytes) => (isDurable ? file.writeDurably(position, bytes) : file.write(position, bytes));
      const writer = new CheckpointWriter(write, this.#salt(number), take);
      yield* writer.header(header);
      let unsynced = 0;
      for (const piece of pieces) {
        yield* writer.piece(piece);
        unsynced += piece.length;
        if (unsynced >= SYNC_INTERVAL_BYTES) {
          const begun = scheduler.now();
          yield* sync();
          // Pause for as long as the sync took, to leave half of the disk time to the log.
          yield* this.room.rest(scheduler.now() - begun);
          unsynced = 0;
        }
        this.room.lifecycle.check();
      }
      yield* writer.footer();
      this.room.lifecycle.check();
      yield* sync();
    } finally {
      yield* wait(file.close());
    }
  }

  *#reading<T>(number: number, read: (reader: CheckpointReader) => Steps<T>): Steps<T> {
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
