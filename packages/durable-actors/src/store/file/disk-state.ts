import { type Logger, msgpack, type Restoring, type StateOnDisk, StorageError, SynodError } from '@synod/core';
import { batchesOf } from '../../batches.js';
import { versionedJsonCodec } from '../../format.js';
import { restoreChunk, snapshotOf } from '../snapshot.js';
import type { StoreTables } from '../store-tables.js';
import type { FileDirectory } from './key-value-file.js';
import { type CapturedChanges, type EncodedChange, encodeChanges, type FileReference, RowFile, sizeOfChange } from './row-file.js';

/** Where and how a store keeps its rows. */
export interface DiskOptions {
  readonly directory: FileDirectory | undefined;
  /** False if the store only reads a file that an earlier run has left, and deletes it. */
  readonly keepsRows: boolean;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** The memory that rows may take while earlier ones are on their way to the file. Beyond it, commands wait. */
  readonly maxResidentBytes?: number;
}

/** The store whose tables are on disk. */
export interface DiskStateOwner {
  readonly tables: StoreTables;
  newTables(): StoreTables;
  install(tables: StoreTables): void;
  onDamage(error: StorageError): void;
}

/** The changes that a checkpoint contains, and that the file may get once the checkpoint is durable. */
interface Flush {
  readonly file: RowFile;
  readonly checkpoint: number;
  readonly changes: CapturedChanges;
}

const MAX_RESIDENT_BYTES = 48 * 1024 * 1024;
/** The part of that limit at which the rows of a snapshot that is being read move to the file. */
const SPILL_FRACTION = 1 / 8;
/** The part of that limit at which a checkpoint is due. */
const CHECKPOINT_FRACTION = 1 / 2;
const CHUNK_BYTES = 64 * 1024;
const PROGRESS_INTERVAL_BYTES = 128 * 1024 * 1024;
/** The first bytes of the chunks that only a checkpoint has. Those of a snapshot begin with a digit. */
const [REFERENCE_TAG, CHANGES_TAG] = [0, 1];

const referenceCodec = versionedJsonCodec<readonly [FileReference, StoreTables['totals']]>(2);
const changesCodec = msgpack<EncodedChange[]>();

const tagged = (tag: number, bytes: Uint8Array): Uint8Array => {
  const chunk = new Uint8Array(1 + bytes.length);
  chunk[0] = tag;
  chunk.set(bytes, 1);
  return chunk;
};

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export const isFileChunk = (chunk: Uint8Array): boolean => chunk[0] === REFERENCE_TAG || chunk[0] === CHANGES_TAG;

export const fileNeededError = (): StorageError =>
  new StorageError('STATE_LOST', 'the durable actors of this node were on disk, and their file is not available. Set onDisk again');

/**
 * Moves a store's actors, histories and timers to a file. A checkpoint holds the rest of the state, and the changes that the file lacks.
 * Once it is durable, these are written, and leave memory unless they have changed again. The file is thus never ahead of the log's replay.
 */
export class DiskState implements StateOnDisk {
  /** Set once the file of the current tables has proved damaged. */
  damage: StorageError | undefined;
  /** The last checkpoint, until it is durable. Undefined if it refers to no file. */
  #unsaved: Flush | undefined;
  /** The newest durable checkpoint whose changes are not being written yet. */
  #queued: Flush | undefined;
  #isWriting = false;
  #failure: string | undefined;
  /** The file that the last durable checkpoint refers to. */
  #durableName: string | undefined;
  /** True if the last checkpoint that was taken or restored refers to a file. */
  #hasCheckpointFile = false;
  /** Above the limit only while a store that was in memory moves to its file. */
  #busyAboveBytes = 0;
  /** The file of a snapshot that is being received. A transfer may be abandoned without notice. */
  #incoming: { readonly file: RowFile; readonly transfer: WeakRef<Restoring> } | undefined;
  readonly #openFiles = new Set<RowFile>();
  readonly #maxResidentBytes: number;

  constructor(
    private readonly store: DiskStateOwner,
    private readonly options: DiskOptions,
  ) {
    this.#maxResidentBytes = options.maxResidentBytes ?? MAX_RESIDENT_BYTES;
  }

  checkpoint(): Iterable<Uint8Array> {
    const { tables } = this.store;
    this.#unsaved = undefined;
    this.#hasCheckpointFile = this.#usesFile(tables);
    if (!this.#hasCheckpointFile) return snapshotOf(tables);
    if (tables.file === undefined) this.#busyAboveBytes = Number.POSITIVE_INFINITY;
    const file = (tables.file ??= this.#createFile());
    const [reference, changes, rest] = [file.nextCheckpoint(), tables.captureChanges(), snapshotOf(tables, 'withoutRows')];
    this.#unsaved = { file, checkpoint: reference.checkpoint, changes };
    const header = tagged(REFERENCE_TAG, referenceCodec.encode([reference, tables.totals]));
    return (function* () {
      yield* rest;
      yield header;
      for (const batch of batchesOf(encodeChanges(changes(false)), sizeOfChange, CHUNK_BYTES))
        yield tagged(CHANGES_TAG, changesCodec.encode(batch.map(([key, value]) => [key, value])));
    })();
  }

  saved(): void {
    const saved = this.#unsaved;
    this.#unsaved = undefined;
    this.#durableName = saved?.file.name;
    if (this.#incoming?.transfer.deref() === undefined) this.#abandonIncoming();
    this.#removeUnusedFiles();
    this.#queued = saved;
    this.#flush();
  }

  /** Bounds the memory if the disk is full, or slower than the log. */
  isBusy(): boolean {
    if (!this.#isFlushPending || !this.#isOverLimit) return false;
    // No checkpoint follows while commands wait, so this call retries a failed write.
    this.#flush();
    return true;
  }

  stalled(): string | undefined {
    const isStalled = this.damage === undefined && this.#failure !== undefined && this.#isOverLimit;
    return isStalled ? this.#failure : undefined;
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
    return this.#unsaved !== undefined || this.#isWriting || this.#failure !== undefined;
  }

  get #isOverLimit(): boolean {
    const [limit, { residentBytes }] = [this.#maxResidentBytes, this.store.tables];
    this.#busyAboveBytes = Math.max(limit, Math.min(this.#busyAboveBytes, residentBytes + limit * CHECKPOINT_FRACTION));
    return residentBytes > this.#busyAboveBytes;
  }

  isRelocatable(): boolean {
    return true;
  }

  bytes(): number {
    return this.store.tables.bytes;
  }

  close(): void {
    for (const file of this.#openFiles) file.close();
    this.#openFiles.clear();
  }

  /** Reads a checkpoint or a snapshot. The rows of a snapshot move to a new file as they arrive. */
  restoring(): Restoring {
    this.#abandonIncoming();
    let tables = this.store.newTables();
    let loggedBytes = 0;
    const logProgress = (verb: string): void => {
      if (tables.bytes < loggedBytes + PROGRESS_INTERVAL_BYTES) return;
      loggedBytes = tables.bytes;
      this.options.logger.info(`${verb} the durable actors: ${tables.actors.size} actors, ${Math.round(loggedBytes / 2 ** 20)} MiB so far`);
    };
    const transfer: Restoring = {
      add: (chunk) => {
        if (isFileChunk(chunk)) return this.#addFileChunk(tables, chunk);
        restoreChunk(tables, chunk);
        if (!this.#usesFile(tables) || tables.residentBytes < this.#maxResidentBytes * SPILL_FRACTION) return;
        if (tables.file === undefined) this.#incoming = { file: (tables.file = this.#createFile()), transfer: new WeakRef(transfer) };
        this.#writeSync(tables.file, encodeChanges(tables.captureChanges()(false)));
        logProgress('writing to disk');
      },
      finish: () => {
        const { file } = tables;
        if (file !== undefined && !this.options.keepsRows) {
          const chunks = snapshotOf(tables);
          tables = this.store.newTables();
          for (const chunk of chunks) {
            restoreChunk(tables, chunk);
            logProgress('reading into memory');
          }
          file.retire();
        }
        this.store.tables.file?.retire();
        this.#incoming = this.#queued = this.#failure = this.damage = undefined;
        this.store.install(tables);
      },
    };
    return transfer;
  }

  /** Version 1 stays in memory, so that release 0.6 can read its checkpoints until all nodes are upgraded. */
  #usesFile({ version }: StoreTables): boolean {
    return this.options.keepsRows && this.options.directory !== undefined && version > 1;
  }

  #addFileChunk(tables: StoreTables, chunk: Uint8Array): void {
    const bytes = chunk.subarray(1);
    if (chunk[0] === CHANGES_TAG) return this.#writeSync(tables.file as RowFile, changesCodec.decode(bytes));
    const [reference, totals] = referenceCodec.decode(bytes);
    this.#durableName = reference.name;
    [tables.file, tables.totals] = [this.#openFile(reference), totals];
    this.#hasCheckpointFile = true;
  }

  #writeSync(file: RowFile, changes: Iterable<EncodedChange>): void {
    try {
      file.writeSync(changes);
    } catch (cause) {
      throw cause instanceof StorageError ? cause : new StorageError('STORAGE_FAILED', this.#writeProblem(cause), { cause });
    }
  }

  #writeProblem(cause: unknown): string {
    return `the durable actors cannot be written to ${this.options.directory?.path} (${messageOf(cause)}). Check the disk and its free space`;
  }

  #flush(): void {
    const flush = this.#queued;
    if (flush === undefined || this.#isWriting) return;
    [this.#queued, this.#isWriting] = [undefined, true];
    flush.file.write(encodeChanges(flush.changes(true)), flush.checkpoint, (error) => {
      this.#isWriting = false;
      if (error === undefined || !flush.file.isInUse) {
        [this.#failure, this.#busyAboveBytes] = [undefined, 0];
        return this.#flush();
      }
      const problem = this.#writeProblem(error);
      if (this.#failure === undefined && this.damage === undefined) this.options.logger.warn(problem);
      this.#failure = problem;
      this.#queued ??= flush;
    });
  }

  #createFile(): RowFile {
    this.#removeUnusedFiles();
    try {
      const file = this.#track(new RowFile((this.options.directory as FileDirectory).create(), this.#onDamage));
      file.initialize();
      return file;
    } catch (cause) {
      throw new StorageError('STORAGE_FAILED', this.#writeProblem(cause), { cause });
    }
  }

  /** Throws `StorageError` (`STATE_LOST`), on which the node fetches the state from a peer. */
  #openFile(reference: FileReference): RowFile {
    const { directory } = this.options;
    if (directory === undefined) throw fileNeededError();
    let file: RowFile | undefined;
    try {
      file = this.#track(new RowFile(directory.open(reference.name), this.#onDamage));
      if (file.resume(reference)) return file;
      throw new Error("it does not belong to this node's checkpoint");
    } catch (cause) {
      file?.close();
      if (cause instanceof SynodError) throw cause;
      const problem = `the file ${reference.name} of the durable actors in ${directory.path} cannot be used: ${messageOf(cause)}`;
      throw new StorageError('STATE_LOST', problem, { cause });
    }
  }

  #track(file: RowFile): RowFile {
    for (const each of this.#openFiles) if (each.isClosed) this.#openFiles.delete(each);
    this.#openFiles.add(file);
    return file;
  }

  readonly #onDamage = (file: RowFile, cause: unknown): never => {
    const directory = this.options.directory as FileDirectory;
    const error = new StorageError(
      'STATE_LOST',
      `the file ${file.name} of the durable actors in ${directory.path} is damaged (${messageOf(cause)}). When this node starts, it fetches the state from another node`,
      { cause },
    );
    try {
      directory.markDamaged(file.name);
    } catch {
      // The next run then finds the damage again.
    }
    if (file === this.store.tables.file && this.damage === undefined) this.store.onDamage((this.damage = error));
    throw error;
  };

  #abandonIncoming(): void {
    const file = this.#incoming?.file;
    this.#incoming = undefined;
    file?.close();
    if (file !== undefined) this.#remove(file.name);
  }

  #removeUnusedFiles(): void {
    const used = [this.#durableName, this.#unsaved?.file.name, this.store.tables.file?.name, this.#incoming?.file.name];
    for (const name of this.options.directory?.list() ?? []) if (!used.includes(name)) this.#remove(name);
  }

  #remove(name: string): void {
    try {
      this.options.directory?.remove(name);
    } catch {
      // Windows cannot delete a file that a snapshot still reads. The next checkpoint tries again.
    }
  }
}
