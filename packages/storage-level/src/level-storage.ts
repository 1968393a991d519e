import { StorageError } from '@synod/core';
import { DATA_DIRECTORY, HAS_ROOM, IS_NEW } from '@synod/core/internal';
import type { LogRecord, Recovered, Storage, StorageCapabilities, StorageIdentity } from '@synod/core/storage';
import {
  type Attempt,
  batchTooLargeError,
  DiskSpaceBudget,
  invalidCheckpointError,
  Lifecycle,
  notOpenError,
  SMALL,
  UnsyncedRecords,
  wait,
  withCloseTimeout,
} from '@synod/storage-file/internal';
import { asyncScheduler, firstValueFrom, lastValueFrom } from 'rxjs';
import { AckWatermark, progressOf, runSteps } from './ack-watermark.js';
import { corruptLogError, toStorageError } from './errors.js';
import { identify, upgrade } from './identity.js';
import {
  allChunks,
  chunkKey,
  type Database,
  DURABLE,
  headKey,
  POSITION,
  type Put,
  put,
  recordKey,
  recordsBelow,
  recordsFrom,
  seal,
  sealJson,
  sealRecord,
  unsealRecord,
} from './key-layout.js';
import { databaseIn } from './load-leveldb.js';
import { isUnusedDirectory, LockedDirectory } from './locked-directory.js';
import { type LevelStorageOptions, withDefaults } from './options.js';
import { OriginalLogs } from './original-logs.js';
import { QuotaProbe } from './quota-probe.js';
import { RangeCompactor, slicesOf } from './range-compactor.js';
import { type RecoveredState, recover } from './recovery.js';

/** Max size in bytes of one batch. LevelDB holds a batch in memory and writes it whole. */
const MAX_BATCH_BYTES = 1 << 30;

/**
 * Bytes of disk space to allow for LevelDB's compaction, which rewrites several write buffers together with the sorted data that they
 * overlap.
 */
const COMPACTION_HEADROOM_BYTES = 8 << 20;

/** Checkpoint chunks are written in batches of about this many bytes, and other work runs between batches. */
const CHUNK_BATCH_BYTES = 256 << 10;

/**
 * Stores records and checkpoints in LevelDB. One `append` is one batch, and one sync of LevelDB's log.
 *
 * Errors are `StorageError`s, by code: `STORAGE_LOCKED`, `FOREIGN_STORAGE`, `UNKNOWN_FORMAT`, `DAMAGED_IDENTITY`, `DAMAGED_CHECKPOINT` from
 * `open`; `BATCH_TOO_LARGE` from `append`; `INVALID_CHECKPOINT` from `checkpoint`; `DAMAGED_LOG`, `NO_SPACE` and `STORAGE_FAILED` from any
 * call; `DISK_HANGS` from `close`.
 *
 * Once a call or background task has failed, every call fails with that same error. A failed write may leave half a batch in LevelDB's log,
 * and LevelDB would append the next batch after it. `close` abandons checkpoints in progress, and later calls fail with a `StoppedError`.
 */
export class LevelStorage implements Storage {
  readonly capabilities: StorageCapabilities = { durable: true };
  readonly #options: Required<LevelStorageOptions>;
  readonly #lifecycle: Lifecycle;
  readonly #running = new Set<Promise<unknown>>();
  #database: Database | undefined;
  #directory: LockedDirectory | undefined;
  #ackWatermark: AckWatermark | undefined;
  #diskSpaceBudget: DiskSpaceBudget | undefined;
  #quotaProbe: QuotaProbe | undefined;
  #state: Omit<RecoveredState, 'roles' | 'sizes'> = { position: 0, counts: new Map(), heads: new Map(), nextNumber: 0 };
  readonly #compaction = new RangeCompactor(({ gte, lt }) => this.#run(() => this.#db.compactRange(gte, lt)));
  #unsynced: UnsyncedRecords | undefined;
  #closed: Promise<void> | undefined;

  /** Throws `ConfigurationError` (`BAD_OPTION`) for invalid options. */
  constructor(options: LevelStorageOptions) {
    this.#options = withDefaults(options);
    this.#lifecycle = new Lifecycle(this.#options.directory);
  }

  /** @internal */
  get [DATA_DIRECTORY](): string | undefined {
    return this.#options.directory;
  }

  open(identity: StorageIdentity): Promise<Recovered> {
    return this.#run(() => this.#open(identity));
  }

  /** @internal */
  [IS_NEW](): Promise<boolean> {
    return isUnusedDirectory(this.#options.directory);
  }

  append(records: readonly LogRecord[]): Promise<void> {
    return this.#run(async () => {
      const db = this.#db;
      const length = records.reduce((sum, { bytes }) => sum + bytes.length, 0);
      if (length > MAX_BATCH_BYTES) throw batchTooLargeError(length, MAX_BATCH_BYTES);
      if (records.length === 0) return;
      let { position } = this.#state;
      const counts = new Map<string, number>();
      const batch = records.map(({ role, bytes }) => {
        const count = counts.get(role) ?? this.#countOf(role);
        counts.set(role, count + 1);
        const key = recordKey(role, position++);
        return put(key, sealRecord(key, count, bytes));
      });
      if (this.#diskSpaceBudget) await lastValueFrom(this.#diskSpaceBudget.waitForAppendSpace(length), { defaultValue: undefined });
      await this.#awaitGuarded(db.batch([...batch, put(POSITION, sealJson(POSITION, position))], DURABLE));
      // Advance the log position and the per-role record counts only after the batch is durable.
      this.#state.position = position;
      for (const [role, count] of counts) this.#state.counts.set(role, count);
      // If the save fails, so does the storage, and the next call reports it.
      this.#ackWatermark?.advance(position, () => void this.#run(async () => this.#ackWatermark?.save()).catch(() => {}));
    });
  }

  /**
   * Writes the chunks under a new number, activates them with a single write, then deletes the previous checkpoint and the covered records.
   */
  checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Promise<void> {
    return this.#run(async () => {
      const db = this.#db;
      const { position, heads } = this.#state;
      if (covers > position) throw invalidCheckpointError(role, covers, position);
      const number = this.#state.nextNumber++;
      const records = await this.#countBelow(role, covers);
      const pieces = await this.#writeChunks(role, number, state);
      await this.#awaitGuarded(db.put(headKey(role), sealJson(headKey(role), { number, pieces, covers, records }), DURABLE));
      const older = heads.get(role);
      heads.set(role, { number, pieces, covers, records });
      await this.#ackWatermark?.save(progressOf(this.#state));
      // Delete the records and the older checkpoint that the new checkpoint replaces. After a crash, the next `open` finishes this cleanup.
      const freed = [recordsBelow(role, covers), ...(older ? await slicesOf(db, older) : [])];
      for (const range of freed) await db.clear(range);
      void this.#compaction.queueRanges(freed);
    });
  }

  keepUnsynced(record: LogRecord): boolean {
    return this.#lifecycle.stopReason === undefined && this.#unsynced?.keep(record) === true;
  }

  freeBytes(): number {
    return this.#diskSpaceBudget?.freeBytes() ?? Number.POSITIVE_INFINITY;
  }

  /** @internal */
  [HAS_ROOM](bytes: number): Promise<boolean> {
    return this.#run(async () => {
      const budget = this.#diskSpaceBudget;
      if (budget === undefined) throw notOpenError();
      this.#quotaProbe ??= new QuotaProbe(this.#options.directory, budget.reserve / 2, () => this.#lifecycle.check());
      return (await lastValueFrom(budget.hasRoomFor(bytes))) && this.#quotaProbe.reserve(bytes);
    });
  }

  stateBytes(): number {
    return this.#diskSpaceBudget?.checkpoints.totalBytes ?? 0;
  }

  close(): Promise<void> {
    this.#lifecycle.close();
    return (this.#closed ??= firstValueFrom(withCloseTimeout(this.#shutDown(), `the database in ${this.#options.directory}`)));
  }

  async #open(identity: StorageIdentity): Promise<Recovered> {
    const { directory, writeBufferBytes: writeBufferSize, logger } = this.#options;
    const lockedDirectory = await LockedDirectory.acquire(directory, (error) => identity.fail?.(error));
    try {
      await lockedDirectory.discardUnfinishedDatabase();
      const originalLogs = await OriginalLogs.read(directory);
      const db = databaseIn(directory, { writeBufferSize });
      await db.open();
      try {
        await lockedDirectory.lockManifest();
        // LevelDB has just replaced `CURRENT` without syncing the directory. The new name must be durable before any data is written.
        await lastValueFrom(lockedDirectory.disk.syncDirectory());
        const { generation, isOldFormat } = await identify(db, identity, directory);
        const segmentBytes = COMPACTION_HEADROOM_BYTES + 2 * writeBufferSize;
        const { disk } = lockedDirectory;
        const budget = new DiskSpaceBudget(disk, this.#lifecycle, { segmentBytes, scheduler: asyncScheduler, logger, label: directory });
        const location = { disk, generation, take: budget.take };
        this.#ackWatermark = isOldFormat ? undefined : await AckWatermark.open(location);
        if (!this.#ackWatermark && !isOldFormat) throw corruptLogError(directory, 'its file CONTENTS is missing or damaged');
        const acknowledged = this.#ackWatermark?.acknowledged ?? { position: 0 };
        const { roles, sizes, ...found } = await recover(db, directory, acknowledged, () => this.#lifecycle.check());
        for (const [role, bytes] of sizes) budget.checkpoints.recordSize(role, bytes);
        await this.#ackWatermark?.save(progressOf(found));
        this.#state = found;
        if (isOldFormat) {
          this.#ackWatermark = await AckWatermark.create(location, progressOf(found));
          await upgrade(db, identity, generation);
        }
        const unsynced = (this.#unsynced = new UnsyncedRecords(disk, generation));
        const names = await firstValueFrom(disk.list());
        await runSteps(() => unsynced.open(names, found.position === 0));
        [this.#database, this.#directory, this.#diskSpaceBudget] = [db, lockedDirectory, budget];
        return { generation, position: found.position, roles: unsynced.addTo(roles) };
      } catch (error) {
        await db.close();
        if (error instanceof StorageError && error.code.startsWith('DAMAGED_')) await originalLogs.saveDeleted(logger);
        await this.#ackWatermark?.close();
        await this.#closeUnsynced();
        this.#ackWatermark = undefined;
        throw error;
      }
    } catch (error) {
      await lockedDirectory.release();
      throw error;
    }
  }

  /** Waits for a write, and fails if the database's files were moved or removed, because the next start would not find that write. */
  async #awaitGuarded(writing: Promise<void>): Promise<void> {
    const checking = this.#directory?.checkNotMoved();
    await writing;
    const checkError = await checking;
    if (checkError) throw checkError;
  }

  get #db(): Database {
    if (this.#database) return this.#database;
    throw notOpenError();
  }

  #countOf(role: string): number {
    return this.#state.counts.get(role) ?? 0;
  }

  /** Returns how many records a role (such as an acceptor) has appended below the log position `covers`. All of them are durable. */
  async #countBelow(role: string, covers: number): Promise<number> {
    // Read the role's record count before awaiting, because an append that completes in the meantime adds records at or above `covers`,
    // which must not be counted.
    const all = this.#countOf(role);
    const [first] = await this.#db.iterator({ ...recordsFrom(role, covers), limit: 1 }).all();
    if (first === undefined) return all;
    const found = unsealRecord(...first);
    if (found === undefined) throw corruptLogError(this.#options.directory, `${first[0]} is not what was written`);
    return found.count;
  }

  /** Writes the chunks of `state`, and resolves to their count once all are durable. */
  async #writeChunks(role: string, number: number, state: Iterable<Uint8Array>): Promise<number> {
    const db = this.#db;
    const budget = this.#diskSpaceBudget as DiskSpaceBudget;
    let pieces = 0;
    const write: Attempt['write'] = function* (state, take) {
      pieces = 0;
      let written = 0;
      let bytes = 0;
      let batch: Put[] = [];
      const flush = function* () {
        written += bytes;
        // LevelDB fails permanently on a full disk, so wait for free space before writing a small checkpoint. For a larger one, the disk
        // space budget reserves the space in `take`.
        if (written <= SMALL) yield* wait(budget.waitForAppendSpace(bytes));
        yield* take(bytes, () => db.batch(batch, DURABLE));
      };
      for (const chunk of state) {
        const key = chunkKey(number, pieces++);
        batch.push(put(key, seal(key, chunk)));
        bytes += key.length + chunk.length;
        if (bytes < CHUNK_BATCH_BYTES) continue;
        yield* flush();
        budget.lifecycle.check();
        batch = [];
        bytes = 0;
      }
      if (batch.length > 0) yield* flush();
    };
    const giveUp: Attempt['giveUp'] = function* () {
      const { gte, lt } = allChunks(number);
      yield* wait(db.clear({ gte, lt }));
      yield* wait(db.compactRange(gte, lt));
    };
    await runSteps(() => budget.checkpoint(role, state, { write, giveUp }));
    return pieces;
  }

  /** Runs work that must finish before the database closes. If it fails, the whole storage fails. */
  #run<T>(work: () => Promise<T>): Promise<T> {
    const run = async (): Promise<T> => {
      this.#lifecycle.check();
      try {
        const result = await work();
        // Do not report success if the storage failed in the meantime, because this work may depend on the operation that failed.
        if (this.#lifecycle.failed) throw this.#lifecycle.stopReason;
        return result;
      } catch (error) {
        // Do not fail the storage for a call made before `open`, because that indicates no problem with the data.
        if (error instanceof StorageError && error.code === 'STORAGE_NOT_OPEN') throw error;
        throw this.#lifecycle.fail(toStorageError(this.#options.directory, error));
      }
    };
    const running = run();
    this.#running.add(running);
    const ended = () => void this.#running.delete(running);
    running.then(ended, ended);
    return running;
  }

  async #shutDown(): Promise<void> {
    while (this.#running.size > 0) await Promise.allSettled(this.#running);
    try {
      // Flush LevelDB's log into a table. Tables are checked more strictly, while corruption at the end of the log looks like a torn batch.
      if (!this.#lifecycle.failed) await this.#database?.compactRange(POSITION, POSITION);
      await this.#database?.close();
      // If this fails, as on a full disk, the next start finds the end of the log without it.
      await this.#ackWatermark?.save().catch(() => {});
    } finally {
      await this.#ackWatermark?.close();
      await this.#closeUnsynced();
      await this.#directory?.release();
    }
  }

  async #closeUnsynced(): Promise<void> {
    const unsynced = this.#unsynced;
    if (unsynced !== undefined) await runSteps(() => unsynced.close());
  }
}
