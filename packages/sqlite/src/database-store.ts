import type { Database } from './database.js';
import type { SqlEnvironment } from './deterministic-functions.js';
import type { Connection } from './driver-types.js';

/**
 * Arguments for opening a database: the SQL that creates the tables of a new one, and the source of time and randomness for its SQL
 * functions.
 */
export type OpenArguments = readonly [schema: string, moment: () => SqlEnvironment];

/** Receives a database in chunks, or a checkpoint that refers to an existing file. */
export interface SnapshotReceiver {
  add(piece: Uint8Array): void;
  /** Opens the database after the last chunk. Throws `StorageError` (`STATE_LOST`) if the database that a checkpoint refers to is gone. */
  open(...how: OpenArguments): Database;
}

/** Prefix of a checkpoint record. It is followed by the file number, the log position reached, and the database version. */
export const CHECKPOINT_PREFIX = 'synod sqlite ';

/** Storage location of a node's database: a directory or memory. */
export interface DatabaseStore {
  /** Checkpoint operations; present only if the database outlives the process. */
  readonly onDisk?: {
    /** Returns a checkpoint record that refers to the database's current contents, and starts making them durable. */
    checkpoint(db: Database): Uint8Array;
    /** Resolves once the checkpointed contents are durable. */
    sync(): Promise<void>;
    /** Called when the last checkpoint record is itself durable. */
    saved(db: Database): void;
    /** Keeps the current file for inspection when another one replaces it. */
    keepWhenReplaced(): void;
    /** Ends all page streams that are still open. */
    close(): void;
  };
  /** Creates a new database. */
  begin(...how: OpenArguments): Database;
  /** Returns a snapshot of the whole database, in the form that `take` accepts. */
  pagesOf(db: Database): Iterable<Uint8Array>;
  /** Commits, and opens a second connection to the database's contents. The caller closes it. */
  readerOf(db: Database): Connection;
  take(): SnapshotReceiver;
}
