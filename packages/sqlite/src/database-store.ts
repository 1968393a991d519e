import type { Database } from './database.js';
import type { SqlEnvironment } from './deterministic-functions.js';
import type { Connection } from './driver-types.js';

/**
 * Arguments for opening a database: the SQL that creates the tables of a new one, and the source of time and randomness for its SQL
 * functions.
 */
export type OpenArguments = readonly [schema: string, moment: () => SqlEnvironment];

/** Restores a database from chunks: either its full contents, or a checkpoint record that names an existing local file. */
export interface SnapshotReceiver {
  add(chunk: Uint8Array): void;
  /** Opens the database after the last chunk. Throws `StorageError` (`STATE_LOST`) if the database that a checkpoint refers to is gone. */
  open(...args: OpenArguments): Database;
}

/** Prefix of a checkpoint record. It is followed by the file number, the log position reached, and the database version. */
export const CHECKPOINT_PREFIX = 'synod sqlite ';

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
    /** Closes all snapshot streams returned by `pagesOf` that are still being read. */
    close(): void;
  };
  /** Creates a new database. */
  create(...args: OpenArguments): Database;
  /** Returns a snapshot of the whole database, in the form that `receiveSnapshot` accepts. */
  pagesOf(db: Database): Iterable<Uint8Array>;
  /** Commits, and opens a second connection to the database's contents. The caller closes it. */
  readerOf(db: Database): Connection;
  receiveSnapshot(): SnapshotReceiver;
}
