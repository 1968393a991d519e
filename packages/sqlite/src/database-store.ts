import type { Database } from './database.js';
import type { Connection } from './driver-types.js';

/** Opens a database from a path, from `:memory:` or from its serialized contents. */
export type Opener<Db extends Database> = (at: string | Uint8Array) => Db;

/** Restores a database from chunks: either its full contents, or a checkpoint record that names an existing local file. */
export interface SnapshotReceiver {
  add(chunk: Uint8Array): void;
  /** Opens the database after the last chunk. Throws `StorageError` (`STATE_LOST`) if the database that a checkpoint refers to is gone. */
  open<Db extends Database>(opener: Opener<Db>): Db;
}

/** Prefix of a checkpoint record. It is followed by the file number, the log position, the database version, and any `PendingProgress` as JSON. */
export const CHECKPOINT_PREFIX = 'synod sqlite ';

/** Returns the text after `CHECKPOINT_PREFIX`, or undefined if this first chunk of a state is not a checkpoint record. */
export const checkpointIn = (chunk: Uint8Array): string | undefined => {
  const isCheckpoint = Buffer.from(chunk.subarray(0, CHECKPOINT_PREFIX.length)).toString() === CHECKPOINT_PREFIX;
  return isCheckpoint ? Buffer.from(chunk.subarray(CHECKPOINT_PREFIX.length)).toString() : undefined;
};

/**
 * Offsets of the two header bytes that are 2 if a database uses a WAL, and otherwise 1.
 * (https://www.sqlite.org/fileformat2.html#database_header)
 */
export const WAL_FLAG_OFFSETS = { first: 18, end: 20 };

/** Storage location of a node's database: a directory or memory. */
export interface DatabaseStore {
  /** Operations for checkpointing the database file. Absent for an in-memory database. */
  readonly onDisk?: {
    /** Starts syncing the database to disk, and returns a checkpoint record that refers to its current contents instead of copying them. */
    checkpoint(db: Database): Uint8Array;
    /** Resolves once the database contents that the checkpoints refer to are durable. */
    sync(): Promise<void>;
    /** Called once the last checkpoint record is durable in the log. Older database files and stored call results can then be deleted. */
    saved(db: Database): void;
    /** Marks the current database file to be kept for inspection, instead of deleted, when another file replaces it. */
    keepWhenReplaced(): void;
    /** Deletes the rest of an abandoned copy. Returns true if a database of `bytes` fits beside the current one. */
    makeRoomForCopy?(bytes: number): boolean;
    /** Closes all snapshot streams returned by `pagesOf` that are still being read. */
    close(): void;
    afterClose?(): void;
  };
  create<Db extends Database>(opener: Opener<Db>): Db;
  /** Returns a snapshot of the whole database, in the form that `receiveSnapshot` accepts. */
  pagesOf(db: Database): Iterable<Uint8Array>;
  /** Opens a second connection to the database's contents. The caller closes it. */
  readerOf(db: Database): Connection;
  receiveSnapshot(): SnapshotReceiver;
}
