import { StorageError } from '@synod/core';
import type {
  Disk,
  DiskFile,
  LogRecord,
  Recovered,
  RecoveredRole,
  Storage,
  StorageCapabilities,
  StorageIdentity,
} from '@synod/core/storage';
import { defer, type Observable, throwError, timeout } from 'rxjs';
import { type Checkpoint, CheckpointStore } from './checkpoint-store.js';
import { allocateOrFail, DiskSpaceBudget } from './disk-space-budget.js';
import { CLOSE_TIMEOUT_MS, closeTimeoutError, corruptLogError, missingFileError, otherStorageError } from './errors.js';
import { checkpointFiles, IDENTITY_FILE, MANIFEST_FILE, readWholeFile, removeTemporary, segmentFiles } from './files.js';
import { lockDirectory, missingIdentityError, readIdentity, writeIdentity } from './identity.js';
import { Lifecycle } from './lifecycle.js';
import { Log } from './log.js';
import { Manifest, type ManifestData, type ManifestLocation } from './manifest.js';
import { type FileStorageOptions, withDefaults } from './options.js';
import { type RecoveredLog, recoverLog } from './recovery.js';
import { lastNonZero } from './scan.js';
import { createSegment } from './segment.js';
import { type Steps, sequence, start, wait } from './sequence.js';

/**
 * A segmented write-ahead log with checkpoints, on a `Disk`. One `append` is one write and one sync.
 *
 * Errors are `StorageError`s, by code: `STORAGE_LOCKED`, `FOREIGN_STORAGE`, `UNKNOWN_FORMAT`, `DAMAGED_IDENTITY`, `DAMAGED_LOG`,
 * `DAMAGED_CHECKPOINT` from `open`; `BATCH_TOO_LARGE` from `append`; `INVALID_CHECKPOINT` from `checkpoint`; `NO_SPACE` and
 * `STORAGE_FAILED` from any call; `DISK_HANGS` from `close`. Once a call or background task has failed, every call fails with that same
 * error. `close` abandons checkpoints in progress, and later calls fail with a `StoppedError`.
 */
export class FileStorage implements Storage {
  readonly capabilities: StorageCapabilities = { durable: true };
  readonly #disk: Disk;
  readonly #options: Required<FileStorageOptions>;
  readonly #lifecycle: Lifecycle;
  readonly #diskSpaceBudget: DiskSpaceBudget;
  #checkpoints: CheckpointStore | undefined;
  #log: Log | undefined;
  #locked = false;
  /** The identity file. It stays open as long as the storage does, because the disk locks open files against other processes. */
  #identity: DiskFile | undefined;
  #manifest: Manifest<ManifestData> | undefined;
  /** Upgrades old-format data to the new format, once a rollback to a version that only reads the old format is ruled out. */
  #upgrade: (() => Steps<void>) | undefined;
  #closed: Observable<void> | undefined;

  constructor(disk: Disk, options: FileStorageOptions = {}) {
    this.#disk = disk;
    this.#options = withDefaults(options);
    this.#lifecycle = new Lifecycle(this.#options.label);
    this.#diskSpaceBudget = new DiskSpaceBudget(disk, this.#lifecycle, this.#options);
  }

  open(identity: StorageIdentity): Observable<Recovered> {
    return defer(() => this.#lifecycle.run(() => this.#open(identity)));
  }

  append(records: readonly LogRecord[]): Observable<never> {
    return this.#log?.append(records) ?? this.#notOpen();
  }

  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<void> {
    const [log, checkpoints, lifecycle] = [this.#log, this.#checkpoints, this.#lifecycle];
    if (!log || !checkpoints) return this.#notOpen();
    const upgrade = (): Steps<void> | undefined => this.#upgrade?.();
    return sequence(function* () {
      lifecycle.check();
      yield* wait(
        lifecycle.run(function* () {
          if (covers > log.position) {
            throw new StorageError(
              'INVALID_CHECKPOINT',
              `the checkpoint of ${role} covers all records below ${covers}, but the log ends at ${log.position}. A checkpoint may cover only durable records`,
            );
          }
          yield* upgrade() ?? [];
          yield* checkpoints.write({ role, covers }, state, log.contents);
        }),
      );
      log.release(role, covers);
    });
  }

  get stateDirectory(): string | undefined {
    const { directory } = this.#disk;
    return directory && `${directory}/state`;
  }

  freeBytes(): number {
    return this.#diskSpaceBudget.freeBytes();
  }

  stateBytes(): number {
    return this.#diskSpaceBudget.stateBytes;
  }

  close(): Observable<void> {
    this.#lifecycle.close();
    const { label, scheduler } = this.#options;
    this.#closed ??= start(() => this.#shut());
    return this.#closed.pipe(timeout({ first: CLOSE_TIMEOUT_MS, scheduler, with: () => throwError(() => closeTimeoutError(label)) }));
  }

  *#open(identity: StorageIdentity): Steps<Recovered> {
    this.#lifecycle.check();
    yield* lockDirectory(this.#disk, this.#options.label);
    try {
      const recovered = yield* this.#recover(identity);
      this.#locked = true;
      return recovered;
    } catch (error) {
      yield* this.#release();
      throw error;
    }
  }

  *#recover(identity: StorageIdentity): Steps<Recovered> {
    const [disk, options] = [this.#disk, this.#options];
    const { label, logger } = options;
    const left = yield* wait(disk.list());
    const isNew = !left.includes(IDENTITY_FILE);
    const { take } = this.#diskSpaceBudget;
    // The code below acts on directory entries that a crashed process may not have synced, so make them durable first.
    yield* (isNew ? allocateOrFail : take)(() => disk.syncDirectory());
    if (isNew) yield* this.#create(identity, left);
    this.#identity = yield* wait(disk.open(IDENTITY_FILE, 'existing'));
    const { generation, isOldFormat } = yield* readIdentity(this.#identity, identity, label);
    // Delete temporary files only after verifying that the directory belongs to this node.
    yield* removeTemporary(disk, yield* wait(disk.list()), take);
    const names = yield* wait(disk.list());
    const place = { disk, generation, take };
    this.#manifest = isOldFormat ? undefined : yield* Manifest.open<ManifestData>(place, names);
    const held = this.#manifest?.facts;
    if (!held && !isOldFormat)
      throw names.includes(MANIFEST_FILE)
        ? corruptLogError(label, MANIFEST_FILE, 0, 'neither of its two copies is intact')
        : missingFileError(label, MANIFEST_FILE, 'DAMAGED_LOG');

    const checkpoints = new CheckpointStore(this.#diskSpaceBudget, generation);
    const others: string[] = [];
    const recovered = yield* checkpoints.recover(names, held?.checkpoints, others);
    const covers = new Map(recovered.map((checkpoint) => [checkpoint.role, checkpoint.covers]));
    const check = (): void => this.#lifecycle.check();
    const log = yield* recoverLog({ disk, generation, covers, held, take, check, others, logger, label }, segmentFiles.numbers(names));
    const contents = yield* this.#settle(log, checkpoints, others, identity, place);
    this.#checkpoints = checkpoints;
    this.#log = new Log(this.#diskSpaceBudget, contents, generation, options, log);
    for (const { role, covers } of recovered) this.#log.release(role, covers);
    return { generation, position: log.end.position, roles: byRole(recovered, log.records) };
  }

  /** Records the recovered state in the manifest, then deletes the obsolete files. */
  *#settle(
    { sealed, active, end }: RecoveredLog,
    checkpoints: CheckpointStore,
    others: readonly string[],
    identity: StorageIdentity,
    place: ManifestLocation,
  ): Steps<Manifest<ManifestData>> {
    try {
      const { number: from } = sealed[0] ?? active;
      const gaps = sealed.flatMap(({ gap, number, next }) => (gap ? [[number, next] as const] : []));
      const contents = yield* this.#keep({ from, gaps, checkpoints: checkpoints.numbers, frames: end.sequence }, identity, place);
      // Delete obsolete files only after their replacements were found intact and are durably recorded.
      for (const name of others) yield* place.take(() => this.#disk.remove(name));
      return contents;
    } catch (error) {
      yield* wait(active.file.close());
      throw error;
    }
  }

  /**
   * Saves the recovered state in the manifest. Old-format data has no manifest: it gets one, and is marked as the new format, once a
   * version rollback is ruled out.
   */
  *#keep(facts: ManifestData, identity: StorageIdentity, place: ManifestLocation): Steps<Manifest<ManifestData>> {
    if (this.#manifest) {
      Object.assign(this.#manifest.facts, facts);
      // Save even if nothing changed, because the last write of a killed process may exist only in the page cache.
      yield* this.#manifest.settle();
      return this.#manifest;
    }
    const contents = Manifest.unwritten(place, facts);
    this.#manifest = contents;
    const { isPastReturn = () => true } = identity;
    const upgrade = function* (this: FileStorage): Steps<void> {
      if (!isPastReturn()) return;
      this.#upgrade = undefined;
      yield* contents.begin();
      if (this.#identity) yield* wait(this.#identity.close());
      this.#identity = undefined;
      yield* writeIdentity(this.#disk, identity, place.generation, place.take);
      this.#identity = yield* place.take(() => this.#disk.open(IDENTITY_FILE, 'existing'));
    };
    this.#upgrade = upgrade.bind(this);
    yield* this.#upgrade();
    return contents;
  }

  /**
   * Throws if a directory without an identity file contains data. An interrupted first `open` leaves at most an empty segment, its
   * manifest, and temporary files.
   */
  *#refuseNobodysData(names: readonly string[]): Steps<void> {
    const { label } = this.#options;
    // LevelDB writes CURRENT before any data. Continuing here would ignore the state that this node keeps in LevelDB.
    if (names.includes('CURRENT')) throw otherStorageError(label, 'CURRENT', '@synod/storage-level');
    if (checkpointFiles.numbers(names).length > 0) throw missingIdentityError(label, 'a checkpoint');
    const segments = segmentFiles.numbers(names);
    if (names.includes(MANIFEST_FILE) && segments.length === 0) throw missingIdentityError(label, MANIFEST_FILE);
    for (const number of segments) {
      const bytes = yield* readWholeFile(this.#disk, segmentFiles.name(number));
      if (number > 1 || lastNonZero(bytes, 0) > 0) throw missingIdentityError(label, 'a log');
    }
  }

  /** Initializes a new storage: the first segment, the manifest, and finally the identity file. */
  *#create(identity: StorageIdentity, names: readonly string[]): Steps<void> {
    const disk = this.#disk;
    yield* this.#refuseNobodysData(names);
    yield* removeTemporary(disk, names);
    if (names.includes(MANIFEST_FILE)) yield* wait(disk.remove(MANIFEST_FILE));
    yield* wait(disk.syncDirectory());
    for (const number of segmentFiles.numbers(names)) yield* wait(disk.remove(segmentFiles.name(number)));
    const { file } = yield* createSegment(disk, 1, this.#options.segmentBytes, identity.newGeneration, this.#lifecycle);
    yield* wait(file.close());
    const place = { disk, generation: identity.newGeneration, take: allocateOrFail };
    const contents = yield* Manifest.create<ManifestData>(place, { from: 1, gaps: [], checkpoints: [], frames: 0 });
    yield* contents.close();
    yield* writeIdentity(disk, identity, identity.newGeneration);
  }

  *#shut(): Steps<void> {
    yield* wait(this.#lifecycle.idle$);
    try {
      if (this.#log) yield* this.#log.close();
    } catch (error) {
      throw this.#lifecycle.fail(error);
    } finally {
      if (this.#locked) yield* this.#release();
    }
  }

  *#release(): Steps<void> {
    try {
      if (this.#identity) yield* wait(this.#identity.close());
      if (this.#manifest) yield* this.#manifest.close();
    } finally {
      yield* wait(this.#disk.unlock());
    }
  }

  #notOpen(): Observable<never> {
    return throwError(
      () => this.#lifecycle.obstacle ?? new StorageError('STORAGE_NOT_OPEN', 'the storage is not open; wait for open to complete first'),
    );
  }
}

const byRole = (
  checkpoints: readonly Checkpoint[],
  records: ReadonlyMap<string, Iterable<Uint8Array>>,
): ReadonlyMap<string, RecoveredRole> => {
  const roles = new Map<string, RecoveredRole>();
  for (const { role, pieces } of checkpoints) roles.set(role, { checkpoint: pieces, records: records.get(role) ?? [] });
  for (const [role, above] of records) if (!roles.has(role)) roles.set(role, { records: above });
  return roles;
};
