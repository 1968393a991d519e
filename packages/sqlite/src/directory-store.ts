import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationError, StorageError } from '@synod/core';
import { Database } from './database.js';
import { DatabaseFileHandles } from './database-file-handles.js';
import { isCorruption } from './database-repair.js';
import { CHECKPOINT_PREFIX, type DatabaseStore, type OpenArguments, type SnapshotReceiver } from './database-store.js';
import { connect } from './driver.js';
import type { Connection } from './driver-types.js';
import { IncomingFile, PARTIAL_FILE_SUFFIX } from './incoming-file.js';
import { PageStream } from './page-stream.js';
import { ReplacedFiles, removeFile } from './replaced-files.js';
import { isOlderThanWal, WalBase } from './wal-base.js';
import { WalCheckpointer } from './wal-checkpointer.js';

const DATABASE_FILE_NAME = /^(\d+)\.sqlite/;

/**
 * Manages the numbered database files in one directory, of which one is in use. A snapshot from another node goes into a new file. The old
 * file stays until a checkpoint refers to the new one, because until then crash recovery returns to it.
 */
export class DirectoryStore implements DatabaseStore {
  /** The number of the file that is in use or that the log refers to, or 0 if there is none yet. */
  #number = 0;
  readonly #files = new WeakMap<Database, DatabaseFileHandles>();
  /** The file that is being received from another node. */
  #coming: IncomingFile | undefined;
  /** The file number and the log position in the last checkpoint. */
  #named = { number: 0, next: 0 };
  /**
   * Resolves when the files of all checkpoints are synced. Each sync starts immediately, since the file may soon be closed and replaced by
   * another node's snapshot.
   */
  #synced = Promise.resolve();
  /** The page streams that are currently being read. */
  readonly #pages = new Set<PageStream>();
  readonly #replaced: ReplacedFiles;

  /** `tell` logs a warning for the operator. */
  constructor(
    private readonly path: string,
    private readonly tell: (message: string) => void = () => {},
  ) {
    this.#replaced = new ReplacedFiles(path);
  }

  readonly onDisk = {
    checkpoint: (db: Database): Uint8Array => {
      db.commit();
      // Check that the file is still in place, because the log will be truncated up to this checkpoint.
      (this.#files.get(db) as DatabaseFileHandles).checkLinked();
      this.#named = { number: this.#number, next: db.progress.reached };
      this.#synced = Promise.all([this.#synced, (this.#files.get(db) as DatabaseFileHandles).sync()]).then(() => {});
      this.#synced.catch(() => {});
      return Buffer.from(`${CHECKPOINT_PREFIX}${this.#number} ${db.progress.reached} ${db.version}`);
    },
    sync: (): Promise<void> => this.#synced,
    saved: (db: Database): void => {
      const { number, next } = this.#named;
      if (number === this.#number) db.progress.forget(next);
      try {
        this.#remove((other) => other < number);
      } catch {
        // On Windows, a thread may not have closed the file yet. It is then deleted after a later checkpoint.
      }
    },
    keepWhenReplaced: (): void => this.#replaced.mark(this.#number),
    close: (): void => {
      for (const pages of this.#pages) pages.return();
    },
  };

  /**
   * Creates a new database. An existing file may be the last copy of the data: one that the log refers to stays until a checkpoint refers
   * to another, and others are moved aside.
   */
  begin(...how: OpenArguments): Database {
    mkdirSync(this.path, { recursive: true });
    this.#remove((_, name) => name.endsWith(PARTIAL_FILE_SUFFIX));
    if (this.#number === 0) this.#setAside();
    return this.#open(this.#nextNumber(), how);
  }

  #setAside(): void {
    const names = readdirSync(this.path).filter((name) => DATABASE_FILE_NAME.test(name));
    if (names.every((name) => !name.endsWith('.sqlite') || isUnused(join(this.path, name)))) return this.#remove(() => true);
    const aside = mkdtempSync(join(this.path, 'left-'));
    for (const name of readdirSync(this.path)) if (DATABASE_FILE_NAME.test(name)) renameSync(join(this.path, name), join(aside, name));
    this.tell(
      `the log of this node knows nothing of the database in ${this.path}, which was moved to ${aside}. The node does without it. Delete it once you are sure that the cluster has all data`,
    );
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    db.settle();
    const pages: PageStream = new PageStream(this.#files.get(db) as DatabaseFileHandles, () => this.#pages.delete(pages));
    this.#pages.add(pages);
    return pages;
  }

  readerOf(db: Database): Connection {
    db.commit();
    return connect(db.path as string, { readonly: true });
  }

  take(): SnapshotReceiver {
    mkdirSync(this.path, { recursive: true });
    const number = this.#nextNumber();
    let checkpoint: string | undefined;
    let file: IncomingFile | undefined;
    return {
      add: (piece) => {
        if (file === undefined) {
          const text = Buffer.from(piece.subarray(0, 64)).toString('latin1');
          if (text.startsWith(CHECKPOINT_PREFIX)) {
            checkpoint = text.slice(CHECKPOINT_PREFIX.length);
            return;
          }
          // Any earlier transfer was abandoned.
          this.#coming?.remove();
          file = this.#coming = new IncomingFile(this.#nameOf(number));
        }
        file.add(piece);
      },
      open: (...how) => {
        if (checkpoint !== undefined) return this.#find(checkpoint, how);
        if (file === undefined) throw new StorageError('STATE_LOST', 'the state of a database is empty');
        if (file === this.#coming) this.#coming = undefined;
        file.finish();
        return this.#open(number, how, file);
      },
    };
  }

  #find(checkpoint: string, how: OpenArguments): Database {
    const [number = 0, least = 0, version = 1] = checkpoint.split(' ').map(Number);
    // Reserve the number even if the file is missing. If the name were reused and the file put back, SQLite would apply the other file's
    // WAL to it.
    this.#number = number;
    const path = this.#nameOf(number);
    const lost = (what: string, cause?: unknown): StorageError => {
      this.#replaced.mark(number);
      return new StorageError('STATE_LOST', `the database ${path} ${what}, while the log of this node is there`, { cause });
    };
    if (!existsSync(path)) throw lost('is missing');
    if (isOlderThanWal(path)) throw lost('is an older copy than its WAL');
    let db: Database;
    try {
      db = this.#open(number, how);
    } catch (cause) {
      if (cause instanceof ConfigurationError) throw cause;
      const { message } = cause as Error;
      if (isCorruption(cause)) throw lost(`is damaged (${message})`, cause);
      throw new StorageError(
        'STATE_NOT_KEPT',
        `this node cannot open ${path}: ${message}. Mend that, and start it again: nothing is lost. If the file is moved aside, the node fetches the database from another one`,
        { cause },
      );
    }
    const { next, knows } = db.progress;
    db.progress.come = least;
    if (next >= least && knows <= least && db.version >= version) {
      this.#replaced.unmark(number);
      // Delete newer files, which come from a transfer that was interrupted when this node stopped.
      this.#remove((other) => other > number);
      return db;
    }
    db.close();
    if (db.version < version) throw lost(`is an older copy than the log: it has version ${db.version}, and the log ${version}`);
    throw lost(
      `is an ${next < least ? 'older' : 'later'} copy than the log: it has everything up to slot ${next}, and the log begins at ${least}`,
    );
  }

  /** Opens the database file with this number. `written` is set if the file was received from another node. */
  #open(number: number, how: OpenArguments, written?: IncomingFile): Database {
    const path = this.#nameOf(number);
    const db = new Database(path, ...how);
    const file = new DatabaseFileHandles(path, written);
    this.#files.set(db, file);
    const mover = new WalCheckpointer(file, db);
    const base = new WalBase(file);
    db.committed = () => {
      file.checkLinked();
      base.committed();
      mover.committed();
    };
    db.closing = file.releaseLocks;
    db.closed = () =>
      mover.close(() => {
        file.release();
        base.closed();
      });
    this.#number = number;
    return db;
  }

  #nameOf(number: number): string {
    return join(this.path, `${number}.sqlite`);
  }

  #nextNumber(): number {
    const numbers = readdirSync(this.path).flatMap((name) => DATABASE_FILE_NAME.exec(name)?.[1] ?? []);
    return Math.max(this.#number, ...numbers.map(Number), ...this.#replaced.numbers) + 1;
  }

  #remove(which: (number: number, name: string) => boolean): void {
    for (const name of readdirSync(this.path)) {
      const number = DATABASE_FILE_NAME.exec(name)?.[1];
      if (number === undefined || !which(Number(number), name)) continue;
      const kept = this.#replaced.moveIfMarked(Number(number));
      if (kept !== undefined) this.tell(`the replaced database file is kept in ${kept}. Delete that directory when you no longer need it`);
      removeFile(join(this.path, name));
    }
  }
}

/** Returns true only if it is certain that the database has executed no call. Throws if there is no driver. */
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
