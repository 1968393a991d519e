import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Database } from './database.js';
import { checkpointIn, type DatabaseStore, type Opener, type SnapshotReceiver, WAL_FLAG_OFFSETS } from './database-store.js';
import { DirectoryStore } from './directory-store.js';
import type { Connection } from './driver-types.js';
import { MemoryDatabaseStore } from './memory-database-store.js';

/** The temporary directories that are still in use. A program that reads a backup need not close it, so they are also deleted on exit. */
const temporaryDirectories = new Set<string>();

const removeTemporary = (path: string): void => {
  try {
    rmSync(path, { recursive: true, force: true });
    temporaryDirectories.delete(path);
  } catch {
    // Windows refuses while a file is open. The directory stays registered for another attempt on exit.
  }
  if (temporaryDirectories.size === 0) process.off('exit', removeAllTemporary);
};

const removeAllTemporary = (): void => temporaryDirectories.forEach(removeTemporary);

/**
 * Holds the database of `readData` or `restoreNode`. A restore provides a directory if its target has one. Otherwise a database that was a
 * file goes to a temporary directory. One that was in memory stays there, because it may be an encrypted one.
 */
export class OfflineStore implements DatabaseStore {
  readonly #memory = new MemoryDatabaseStore();
  #files: DirectoryStore | undefined;
  #temporary: string | undefined;

  constructor(private readonly directory: string | undefined) {
    this.#files = directory === undefined ? undefined : new DirectoryStore(directory);
  }

  readonly onDisk = {
    checkpoint: (db: Database): Uint8Array => (this.#files as DirectoryStore).onDisk.checkpoint(db),
    sync: async (): Promise<void> => this.#files?.onDisk.sync(),
    saved: (db: Database): void => this.#files?.onDisk.saved(db),
    keepWhenReplaced: (): void => {},
    close: (): void => this.#files?.onDisk.close(),
    afterClose: (): void => {
      if (this.#temporary !== undefined) removeTemporary(this.#temporary);
    },
  };

  create<Db extends Database>(opener: Opener<Db>): Db {
    return (this.directory === undefined ? this.#memory : (this.#files as DirectoryStore)).create(opener);
  }

  pagesOf(db: Database): Iterable<Uint8Array> {
    return this.#storeOf(db).pagesOf(db);
  }

  readerOf(db: Database): Connection {
    return this.#storeOf(db).readerOf(db);
  }

  receiveSnapshot(): SnapshotReceiver {
    let receiver: SnapshotReceiver | undefined;
    return {
      add: (chunk) => (receiver ??= this.#storeFor(chunk).receiveSnapshot()).add(chunk),
      open: (opener) => (receiver ?? this.#memory.receiveSnapshot()).open(opener),
    };
  }

  #storeOf(db: Database): DatabaseStore {
    return db.path === undefined ? this.#memory : (this.#files as DirectoryStore);
  }

  #storeFor(firstChunk: Uint8Array): DatabaseStore {
    // A checkpoint refers to a file, which was copied into the directory if the data had it. The memory store reports that there is none.
    if (checkpointIn(firstChunk) !== undefined) return this.directory === undefined ? this.#memory : (this.#files as DirectoryStore);
    if (this.directory === undefined && firstChunk[WAL_FLAG_OFFSETS.first] === 1) return this.#memory;
    if (this.#files !== undefined) return this.#files;
    this.#temporary = mkdtempSync(join(tmpdir(), 'synod-sqlite-'));
    if (temporaryDirectories.size === 0) process.on('exit', removeAllTemporary);
    temporaryDirectories.add(this.#temporary);
    this.#files = new DirectoryStore(this.#temporary);
    return this.#files;
  }
}
