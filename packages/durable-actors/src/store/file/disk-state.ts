import { type IncrementalRestore, type Logger, RefusedError, type StateOnDisk, StorageError } from '@synod/core';
import type { SchedulerLike } from 'rxjs';
import { restoreChunk, snapshotOf } from '../snapshot.js';
import type { StoreTables } from '../store-tables.js';
import { checkpointChunks, decodeFileChunk, isFileChunk, type UnsavedCheckpoint } from './checkpoint-chunks.js';
import type { FileDirectory, ScratchSpace } from './key-value-file.js';
import { encodeChanges, type RowFile } from './row-file.js';
import { RowFiles } from './row-files.js';
import { RowFlusher } from './row-flusher.js';

/** Where and how a store keeps its rows. */
export interface DiskOptions {
  readonly directory: FileDirectory | undefined;
  /** False if the store only reads a file that an earlier run has left, and deletes it. */
  readonly keepsRows: boolean;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** The memory that rows may take while earlier ones are on their way to the file. Beyond it, commands wait. */
  readonly maxResidentBytes?: number;
  /** Runs the scrub. Without it, there is none. */
  readonly scheduler?: SchedulerLike | undefined;
}

/** The figures of a node's file. A node without one omits them. */
export interface FileStatus {
  /** The size of the file of the actors on this node. */
  readonly fileBytes?: number;
  /** The size of its free pages, which later writes reuse. */
  readonly fileFreeBytes?: number;
  /** 1 while the file has a damaged record, and otherwise 0. */
  readonly damagedFiles?: number;
}

/** The store whose tables are on disk. */
export interface DiskStateOwner {
  readonly tables: StoreTables;
  newTables(): StoreTables;
  install(tables: StoreTables): void;
  onDamage(error: StorageError): void;
}

const MAX_RESIDENT_BYTES = 48 * 1024 * 1024;
/** The part of that limit at which the rows of a snapshot that is being read move to the file. */
const SPILL_FRACTION = 1 / 8;
/** The part of that limit at which a checkpoint is due. */
const CHECKPOINT_FRACTION = 1 / 2;
/** The part of the room below that limit which commands may fill before a checkpoint has advanced. */
const FREE_ROOM_FRACTION = 1 / 4;
const PROGRESS_INTERVAL_BYTES = 128 * 1024 * 1024;
const DISCARDED = 'this node has deleted its outdated durable actors to make room, and resumes once it has copied them from another node';

export const fileNeededError = (): StorageError =>
  new StorageError('STATE_LOST', 'the durable actors of this node were on disk, and their file is not available. Set onDisk again');

/**
 * Moves a store's actors, histories and timers to a file. A checkpoint holds the rest of the state, and the changes that the file lacks.
 * Once it is durable, these are written, and leave memory unless they have changed again. The file is thus never ahead of the log's replay.
 */
export class DiskState implements StateOnDisk {
  /** The error that stops the node, because it cannot read or trust the file of the current tables. */
  damage: StorageError | undefined;
  /** The last checkpoint, until it is durable. Undefined if it refers to no file. */
  #unsaved: UnsavedCheckpoint | undefined;
  /** True from the request for a checkpoint until it is durable. */
  #isCheckpointRequested = false;
  /** The file that the last durable checkpoint refers to, even if it could not be used. */
  #durableName: string | undefined;
  /** True if the last checkpoint that was taken or restored refers to a file. */
  #hasCheckpointFile = false;
  /** Above the limit only while a store that was in memory moves to its file. */
  #busyAboveBytes = 0;
  /** The file of a snapshot that is being received. A transfer may be abandoned without notice. */
  #incoming: { readonly file: RowFile; readonly transfer: WeakRef<IncrementalRestore> } | undefined;
  /** Undefined if the storage has no directory. */
  readonly #files: RowFiles | undefined;
  readonly #flusher = new RowFlusher({
    onWritten: () => (this.#busyAboveBytes = 0),
    onFirstFailure: (cause) => this.damage ?? this.options.logger.warn(this.#requiredFiles.writeProblem(cause)),
  });
  readonly #maxResidentBytes: number;

  constructor(
    private readonly store: DiskStateOwner,
    private readonly options: DiskOptions,
  ) {
    this.#maxResidentBytes = options.maxResidentBytes ?? MAX_RESIDENT_BYTES;
    this.#files =
      options.directory &&
      new RowFiles(options.directory, options.logger, (file, error) => {
        if (file === store.tables.file && this.damage === undefined) store.onDamage((this.damage = error));
      });
  }

  get status(): FileStatus {
    const stats = this.store.tables.file?.stats;
    return stats ? { fileBytes: stats.bytes, fileFreeBytes: stats.freeBytes, damagedFiles: Number(this.defect() === 'damaged') } : {};
  }

  /** Condemns the file if the log needs a damaged record, because every start would replay that entry. */
  onExecutionFailed(): void {
    const { file } = this.store.tables;
    if (this.damage?.code === 'STATE_LOST' && file !== undefined && !file.isDiscarded) this.options.directory?.condemn(file.name);
  }

  defect(): 'damaged' | 'discarded' | undefined {
    const { file } = this.store.tables;
    if (file?.isDiscarded) return 'discarded';
    return file?.scrubber.damage === undefined ? undefined : 'damaged';
  }

  makeRoomForCopy(bytes: number, isOutdated: boolean): boolean {
    const [files, { file }] = [this.#files, this.store.tables];
    if (files === undefined || !this.options.keepsRows) return true;
    this.#abandonIncoming();
    this.#removeUnusedFiles();
    const room = files.roomForCopy(bytes);
    if (room === 'enough' || !isOutdated || !files.discardForCopy(bytes, file)) return files.admitsCopy(bytes, room);
    this.#flusher.reset();
    // The space may become free only once the file is closed.
    return false;
  }

  onCheckpointRequested(): void {
    this.#isCheckpointRequested = this.#hasCheckpointFile && !this.isInMemory();
  }

  checkpoint(): Iterable<Uint8Array> {
    const { tables } = this.store;
    this.#unsaved = undefined;
    this.#hasCheckpointFile = this.#usesFile(tables);
    if (!this.#hasCheckpointFile) return snapshotOf(tables);
    if (tables.file === undefined) this.#busyAboveBytes = Number.POSITIVE_INFINITY;
    const file = (tables.file ??= this.#createFile());
    file.scrubber.start(this.options.scheduler);
    const [reference, changes, rest] = [file.nextCheckpoint(), tables.captureChanges(), snapshotOf(tables, 'withoutRows')];
    const { residentBytes } = tables;
    const unsaved = (this.#unsaved = { file, checkpoint: reference.checkpoint, changes, residentBytes, encodedBytes: 0 });
    return checkpointChunks(rest, [reference, tables.totals], unsaved);
  }

  saved(): void {
    const saved = this.#unsaved;
    [this.#unsaved, this.#isCheckpointRequested] = [undefined, false];
    this.#durableName = saved?.file.name;
    if (this.#incoming?.transfer.deref() === undefined) this.#abandonIncoming();
    this.#removeUnusedFiles();
    this.#flusher.start(saved);
  }

  /** Bounds the memory if the disk is full, or slower than the log. */
  isBusy(): boolean {
    if (this.store.tables.file?.isDiscarded) return true;
    if (!this.#isFlushPending) return false;
    const [limit, { residentBytes }] = [this.#maxResidentBytes, this.store.tables];
    // A store that moves to its file begins far above the limit. It may grow a little beyond the lowest size that it has reached.
    this.#busyAboveBytes = Math.max(limit, Math.min(this.#busyAboveBytes, residentBytes + limit * CHECKPOINT_FRACTION));
    if (!this.#isOverLimit) return this.#isAheadOfCheckpoint;
    // No checkpoint follows while commands wait, so this poll retries a failed write.
    this.#flusher.resume();
    return true;
  }

  stalled(): string | undefined {
    if (this.store.tables.file?.isDiscarded) return DISCARDED;
    const { failure } = this.#flusher;
    return failure && this.damage === undefined && this.#isOverLimit ? this.#requiredFiles.writeProblem(failure.cause) : undefined;
  }

  /** A short command can bring a large row into memory, so the size of the log does not bound them. */
  needsCheckpoint(): boolean {
    const { tables } = this.store;
    if (this.#usesFile(tables) !== this.#hasCheckpointFile) return true;
    return this.#hasCheckpointFile && !this.#isFlushPending && tables.residentBytes > this.#maxResidentBytes * CHECKPOINT_FRACTION;
  }

  isInMemory(): boolean {
    return !this.#usesFile(this.store.tables);
  }

  get #isFlushPending(): boolean {
    return this.#isCheckpointRequested || this.#unsaved !== undefined || !this.#flusher.isIdle;
  }

  get #isOverLimit(): boolean {
    return this.store.tables.residentBytes > Math.max(this.#maxResidentBytes, this.#busyAboveBytes);
  }

  /** The room below the limit is released as the checkpoint advances. Under overload, commands then slow down, and do not stop for seconds. */
  get #isAheadOfCheckpoint(): boolean {
    if (this.#unsaved === undefined) return false;
    const { residentBytes, encodedBytes } = this.#unsaved;
    const room = this.#maxResidentBytes - residentBytes;
    return room > 0 && this.store.tables.residentBytes - residentBytes > room * (FREE_ROOM_FRACTION + encodedBytes / residentBytes);
  }

  get #requiredFiles(): RowFiles {
    if (this.#files === undefined) throw fileNeededError();
    return this.#files;
  }

  isRelocatable(): boolean {
    return true;
  }

  nextSlotInFiles(): number {
    return 0;
  }

  bytes(): number {
    return this.store.tables.bytes;
  }

  scratchSpace(): ScratchSpace | undefined {
    return this.options.keepsRows ? this.options.directory?.scratch : undefined;
  }

  close(): void {
    this.options.directory?.scratch.close();
    this.#files?.close();
  }

  /** Reads a checkpoint or a snapshot. The rows of a snapshot move to a new file as they arrive. */
  restoring(): IncrementalRestore {
    this.#abandonIncoming();
    const tables = this.store.newTables();
    const logProgress = this.#progressLogger('writing to disk');
    let isCheckpoint = false;
    const add = (chunk: Uint8Array): void => {
      if (isFileChunk(chunk)) {
        isCheckpoint = true;
        return this.#addFileChunk(tables, chunk);
      }
      restoreChunk(tables, chunk);
      if (!this.#usesFile(tables) || tables.residentBytes < this.#maxResidentBytes * SPILL_FRACTION) return;
      if (tables.file === undefined) this.#incoming = { file: (tables.file = this.#createFile()), transfer: new WeakRef(transfer) };
      this.#requiredFiles.writeSync(tables.file, encodeChanges(tables.captureChanges()(false)));
      logProgress(tables);
    };
    const closingOnFailure = (step: () => void): void => {
      try {
        step();
      } catch (error) {
        tables.file?.close();
        this.#abandonIncoming();
        throw error;
      }
    };
    const transfer: IncrementalRestore = {
      add: (chunk) => closingOnFailure(() => add(chunk)),
      finish: () => closingOnFailure(() => this.#install(tables, isCheckpoint)),
    };
    return transfer;
  }

  #install(restored: StoreTables, isCheckpoint: boolean): void {
    const tables = restored.file === undefined || this.options.keepsRows ? restored : this.#readIntoMemory(restored);
    this.store.tables.file?.retire();
    this.#incoming = this.damage = undefined;
    this.#flusher.reset();
    tables.file?.scrubber.start(this.options.scheduler);
    this.store.install(tables);
    if (!isCheckpoint) return;
    this.#hasCheckpointFile = true;
    // The checkpoint has superseded every other file.
    this.#requiredFiles.adoptAll();
    this.#removeUnusedFiles();
  }

  #readIntoMemory(source: StoreTables): StoreTables {
    const [tables, logProgress] = [this.store.newTables(), this.#progressLogger('reading into memory')];
    try {
      for (const chunk of snapshotOf(source)) {
        restoreChunk(tables, chunk);
        logProgress(tables);
      }
    } catch (error) {
      throw error instanceof RefusedError ? this.#requiredFiles.unusableError(source.file?.name as string, error.cause ?? error) : error;
    }
    source.file?.retire();
    return tables;
  }

  #progressLogger(verb: string): (tables: StoreTables) => void {
    let loggedBytes = 0;
    return ({ bytes, actors }) => {
      if (bytes < loggedBytes + PROGRESS_INTERVAL_BYTES) return;
      loggedBytes = bytes;
      this.options.logger.info(`${verb} the durable actors: ${actors.size} actors, ${Math.round(bytes / 2 ** 20)} MiB so far`);
    };
  }

  /** Version 1 of the store has no file, and stays in memory. */
  #usesFile({ version }: StoreTables): boolean {
    return this.options.keepsRows && this.#files !== undefined && version > 1;
  }

  #addFileChunk(tables: StoreTables, chunk: Uint8Array): void {
    const decoded = decodeFileChunk(chunk);
    if ('changes' in decoded) return this.#requiredFiles.writeSync(tables.file as RowFile, decoded.changes);
    const [reference, totals] = decoded.header;
    this.#durableName = reference.name;
    [tables.file, tables.totals] = [this.#requiredFiles.open(reference), totals];
  }

  #createFile(): RowFile {
    this.#removeUnusedFiles();
    return this.#requiredFiles.create();
  }

  #abandonIncoming(): void {
    const file = this.#incoming?.file;
    this.#incoming = undefined;
    if (file === undefined) return;
    file.close();
    this.#removeUnusedFiles();
  }

  #removeUnusedFiles(): void {
    const files = [this.#unsaved?.file, this.store.tables.file, this.#incoming?.file];
    this.#files?.removeAllExcept([this.#durableName, ...files.map((file) => file?.name)]);
  }
}
