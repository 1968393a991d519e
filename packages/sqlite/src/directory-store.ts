import { existsSync, fstatSync, mkdirSync, mkdtempSync, readdirSync, renameSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationError, StorageError } from '@synod/core';
import { blockBytes, checkOwnDirectory, retryIfBlockedSync } from '@synod/core/internal';
import type { Database } from './database.js';
import { DatabaseFileHandles } from './database-file-handles.js';
import { DatabaseQuarantine, removeFile } from './database-quarantine.js';
import { CHECKPOINT_PREFIX, checkpointIn, type DatabaseStore, type Opener, type SnapshotReceiver } from './database-store.js';
import type { Connection } from './driver-types.js';
import { IncomingFile, PARTIAL_FILE_SUFFIX } from './incoming-file.js';
import { connect } from './load-driver.js';
import { damageOf, PageChecksums } from './page-checksums.js';
import { PageStream } from './page-stream.js';
import { isCorruption } from './result-codes.js';
import { isOlderThanWal, StaleFileDetector } from './stale-file-detector.js';
import { WalCheckpointer } from './wal-checkpointer.js';
import { WalResetGate } from './wal-reset-gate.js';

const DATABASE_FILE_NAME = /^(\d+)\.sqlite/;

/**
 * Manages the numbered database files in one directory, of which one is in use. A snapshot from another node goes into a new file. The old
 * file stays until a checkpoint refers to the new one, because until then crash recovery returns to it.
 */
export class DirectoryStore implements DatabaseStore {
  /** The N of the database file `N.sqlite` that is in use or that the log's checkpoint refers to, or 0 if there is none yet. */
  #fileNumber = 0;
  readonly #files = new WeakMap<Database, DatabaseFileHandles>();
  /** The file that is being received from another node. */
  #incoming: IncomingFile | undefined;
  /** The number of the database file that the last checkpoint refers to, and the next log slot at that checkpoint. */
  #lastCheckpoint = { number: 0, next: 0 };
  /**
   * Resolves when the database files of all checkpoints so far are synced. Each sync starts at its checkpoint, because the file may soon be
   * closed and replaced by another node's snapshot.
   */
  #synced = Promise.resolve();
  readonly #pageStreams = new Set<PageStream>();
  readonly #quarantine: DatabaseQuarantine;
  readonly #warnings = new Set<string>();

  /** `warn` logs a warning for the operator. */
  constructor(
    private readonly path: string,
    private readonly warn: (message: string) => void = () => {},
    private readonly diskStats: (path: string) => { readonly bavail: number; readonly bsize: number } = statfsSync,
  ) {
    this.#quarantine = new DatabaseQuarantine(path);
  }

  readonly onDisk = {
    checkpoint: (db: Database): Uint8Array => {
      const files = this.#files.get(db) as DatabaseFileHandles;
      const { pendingProgress } = db.copier;
      const makeDurable = (): Promise<void> => files.sync();
      const synced = pendingProgress === undefined ? db.commitAndThen(makeDurable) : makeDurable();
      this.#synced = Promise.all([this.#synced, synced]).then(() => {});
      this.#synced.catch(() => {});
      // Check that the database file was not deleted or replaced, because the log will be truncated up to this checkpoint.
      files.checkLinked();
      this.#lastCheckpoint = { number: this.#fileNumber, next: db.progress.position };
      const record = `${CHECKPOINT_PREFIX}${this.#fileNumber} ${db.progress.position} ${db.version}`;
      return Buffer.from(pendingProgress === undefined ? record : `${record} ${JSON.stringify(pendingProgress)}`);
    },
    sync: (): Promise<void> => this.#synced,
    saved: (db: Database): void => {
      const { number, next } = this.#lastCheckpoint;
      if (number === this.#fileNumber) db.progress.schedulePrune(next);
      try {
        this.#remove((other) => other < number);
      } catch (error) {
        // On Windows, deleting an old database file fails while a thread still has it open. A later checkpoint retries the deletion.
        this.#warnOnce(`an unused database in ${this.path} cannot be deleted yet: ${(error as Error).message}`);
      }
    },
    keepWhenReplaced: (): void => this.#quarantine.mark(this.#fileNumber),
    makeRoomForCopy: (bytes: number): boolean => {
      this.#incoming?.remove();
      this.#incoming = undefined;
      if (bytes <= this.#freeBytes) return true;
      this.#warnOnce(`a copy of another node's database does not fit in ${this.path}, so this node cannot catch up. Free up disk space`);
      return false;
    },
    close: (): void => {
      for (const pages of this.#pageStreams) pages.return();
    },
  };

  /**
   * Creates an empty database without deleting existing files, which may be the last copy of the data. The file that the log's checkpoint
   * refers to stays until a later checkpoint refers to another. Other files are moved out of the way.
   */
  create<Db extends Database>(opener: Opener<Db>): Db {
    this.#createDirectory();
    this.#remove((_, name) => name.endsWith(PARTIAL_FILE_SUFFIX));
    if (this.#fileNumber === 0) this.#moveUnknownFiles();
    return this.#open(this.#nextNumber(), opener);
  }

  #createDirectory(): void {
    mkdirSync(this.path, { recursive: true });
    checkOwnDirectory(this.path);
  }

  #moveUnknownFiles(): void {
    const names = readdirSync(this.path).filter((name) => DATABASE_FILE_NAME.test(name));
    if (names.every((name) => !name.endsWith('.sqlite') || isUnused(join(this.path, name)))) return this.#remove(() => true);
    const aside = mkdtempSync(join(this.path, 'left-'));
    for (const name of readdirSync(this.path))
      if (DATABASE_FILE_NAME.test(name)) retryIfBlockedSync(() => renameSync(join(this.path, name), join(aside, name)));
    this.warn(
      `the log of this node has no record of the database in ${this.path}, which was moved to ${aside}. The node continues without it. Delete it once you are sure that the cluster has all data`,
    );
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    const overlay = db.copier.prepareFile();
    const pages: PageStream = new PageStream(
      this.#files.get(db) as DatabaseFileHandles,
      overlay,
      () => this.#pageStreams.delete(pages),
      (error) => db.fail(error),
    );
    this.#pageStreams.add(pages);
    return pages;
  }

  readerOf(db: Database): Connection {
    db.commitWrites();
    return connect(db.path as string, { readonly: true });
  }

  receiveSnapshot(): SnapshotReceiver {
    this.#createDirectory();
    const number = this.#nextNumber();
    let checkpoint: string | undefined;
    let file: IncomingFile | undefined;
    return {
      add: (chunk) => {
        if (file === undefined) {
          checkpoint = checkpointIn(chunk);
          if (checkpoint !== undefined) return;
          // A new snapshot transfer is starting, so delete the partial file of any earlier one.
          this.#incoming?.remove();
          file = this.#incoming = new IncomingFile(this.#pathOf(number));
        }
        file.add(chunk);
      },
      open: (opener) => {
        if (checkpoint !== undefined) return this.#openCheckpointed(checkpoint, opener);
        if (file === undefined) throw new StorageError('STATE_LOST', 'the state of a database is empty');
        if (file === this.#incoming) this.#incoming = undefined;
        file.finish();
        return this.#open(number, opener, file);
      },
    };
  }

  #openCheckpointed<Db extends Database>(checkpoint: string, opener: Opener<Db>): Db {
    const [number = 0, checkpointSlot = 0, version = 1] = checkpoint.split(' ').map(Number);
    // Reserve the checkpoint's file number even if that file is missing. If a new database took the name and an operator then restored the
    // old file, SQLite would apply the new database's WAL to it.
    this.#fileNumber = number;
    const path = this.#pathOf(number);
    const lostError = (problem: string, cause?: unknown): StorageError => {
      this.#quarantine.mark(number);
      return new StorageError('STATE_LOST', `the database ${path} ${problem}, although this node has a log`, { cause });
    };
    if (!existsSync(path)) throw lostError('is missing');
    if (isOlderThanWal(path)) throw lostError('is an older copy than its WAL');
    let db: Db;
    let damage: string | undefined;
    try {
      damage = damageOf(path);
      db = this.#open(number, opener);
    } catch (cause) {
      if (cause instanceof ConfigurationError) throw cause;
      const { message } = cause as Error;
      if (damage !== undefined || isCorruption(cause)) throw lostError(`is damaged (${damage ?? message})`, cause);
      throw new StorageError(
        'STATE_NOT_KEPT',
        `this node cannot open ${path}: ${message}. Fix the cause and restart the node: nothing is lost. If the file is moved aside, the node fetches the database from another node, so do that only if another replica is intact`,
        { cause },
      );
    }
    const [pendingProgress] = /\{.*/s.exec(checkpoint) ?? [];
    if (pendingProgress !== undefined && damage === undefined) db.copier.applyPendingProgress(JSON.parse(pendingProgress), checkpointSlot);
    const { next, firstStoredSlot } = db.progress;
    db.progress.replayPosition = checkpointSlot;
    const fitsLog = next >= checkpointSlot && firstStoredSlot <= checkpointSlot && db.version >= version;
    if (fitsLog && damage === undefined) {
      this.#quarantine.unmark(number);
      // Delete newer files, which come from a transfer that was interrupted when this node stopped.
      this.#remove((other) => other > number);
      return db;
    }
    db.close();
    if (fitsLog) throw lostError(`is damaged (${damage})`);
    if (db.version < version) throw lostError(`is an older copy than the log: it has version ${db.version}, and the log ${version}`);
    throw lostError(
      `is an ${next < checkpointSlot ? 'older' : 'later'} copy than the log: it has everything up to slot ${next}, and the log begins at ${checkpointSlot}`,
    );
  }

  /** Opens the database file with this number. `incoming` is set if the file was received from another node. */
  #open<Db extends Database>(number: number, opener: Opener<Db>, incoming?: IncomingFile): Db {
    const path = this.#pathOf(number);
    const db = opener(path);
    const file = new DatabaseFileHandles(path, incoming);
    this.#files.set(db, file);
    const checksums = new PageChecksums(file);
    const checkpointer = new WalCheckpointer(file, db, checksums);
    const staleFileDetector = new StaleFileDetector(file);
    db.onCommit = () => {
      file.checkLinked();
      staleFileDetector.onCommit();
      if (this.#pageStreams.size > 0) this.#endSnapshotsIfSpaceIsShort(file);
      checkpointer.onCommit();
    };
    db.walResetGate = new WalResetGate(checkpointer);
    db.beforeClose = () => {
      checkpointer.beforeClose();
      file.releaseLocks();
    };
    db.afterClose = () =>
      checkpointer.close(() => {
        file.release();
        staleFileDetector.onClose();
      });
    try {
      checksums.createIfOutdated(incoming?.hasher);
    } catch (error) {
      db.close();
      throw error;
    }
    this.#fileNumber = number;
    return db;
  }

  /** The WAL grows with every write while a snapshot is read, and may take at most half of the space that is left for it. */
  #endSnapshotsIfSpaceIsShort({ wal }: DatabaseFileHandles): void {
    if (fstatSync(wal).size <= this.#freeBytes) return;
    this.warn(
      `the WAL in ${this.path} grows during a copy or backup, and would fill the disk, so this node has ended the transfer. Free up disk space, or use a faster destination`,
    );
    for (const pages of this.#pageStreams) pages.return();
  }

  /** Infinity if it is unknown. */
  get #freeBytes(): number {
    try {
      const stats = this.diskStats(this.path);
      return stats.bavail * blockBytes(stats);
    } catch (error) {
      this.#warnOnce(`this node cannot measure the free space in ${this.path}: ${(error as Error).message}`);
      return Number.POSITIVE_INFINITY;
    }
  }

  #warnOnce(message: string): void {
    if (!this.#warnings.has(message)) this.warn(message);
    this.#warnings.add(message);
  }

  #pathOf(number: number): string {
    return join(this.path, `${number}.sqlite`);
  }

  #nextNumber(): number {
    const numbers = readdirSync(this.path).flatMap((name) => DATABASE_FILE_NAME.exec(name)?.[1] ?? []);
    return Math.max(this.#fileNumber, ...numbers.map(Number), ...this.#quarantine.numbers) + 1;
  }

  #remove(shouldRemove: (number: number, name: string) => boolean): void {
    for (const name of readdirSync(this.path)) {
      const number = DATABASE_FILE_NAME.exec(name)?.[1];
      if (number === undefined || !shouldRemove(Number(number), name)) continue;
      const keptDirectory = this.#quarantine.moveIfMarked(Number(number));
      if (keptDirectory !== undefined)
        this.warn(`the replaced database file is kept in ${keptDirectory}. Delete that directory when you no longer need it`);
      removeFile(join(this.path, name));
    }
  }
}

/** True only if the database file at `path` has certainly applied nothing from the log. Throws if no SQLite driver is available. */
const isUnused = (path: string): boolean => {
  const db = connect(path, { readonly: true });
  try {
    return db.prepare('SELECT next FROM _synod').pluck().get() === 0;
  } catch {
    return false;
  } finally {
    db.close();
  }
};
