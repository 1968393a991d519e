import type { LogRecord } from './storage.js';

/** Max bytes of one `append` of several records, and of one chunk in a new store, because databases limit the size of a request. */
export const MAX_WRITE_BYTES = 4 * 1024 * 1024;
export const MAX_APPEND_RECORDS = 1_000;

/** The node to which stored data belongs. */
export interface StorageOwner {
  readonly cluster: string;
  readonly node: string;
  /** The random ID of this data. It distinguishes a restarted node from a node that has lost its data. */
  readonly generation: string;
}

/** A record, with the position that Synod has assigned to it. */
export interface StoredRecord extends LogRecord {
  readonly position: number;
}

/** The result of `StorageDriver.load`. */
export interface StoredData {
  /** The newest checkpoint of each role, with the arguments of its `checkpoint` call. `chunks` keeps their order and boundaries. */
  readonly checkpoints: Iterable<{ readonly role: string; readonly covers: number; readonly chunks: Iterable<Uint8Array> }>;
  /** The records, in any order. Records that a checkpoint covers are ignored. */
  readonly records: Iterable<StoredRecord>;
}

/** The node, as a `StorageDriver` sees it. */
export interface StorageHost {
  /** Aborts when the storage closes or fails. `close` is called only after the pending calls have settled, so abort any that may hang. */
  readonly signal: AbortSignal;
  /** Stops the node, for example because the connection that holds the lock has broken. Ignored once `signal` has aborted. */
  fail(cause: unknown): void;
}

/**
 * Keeps one node's records and checkpoints in a file format or a database. See `defineStorage`.
 *
 * Synod calls `lock`, then `create` if there is no owner, then `load`. After that, one `append` and one `checkpoint` per role may be in
 * flight together. No other calls overlap. After an error, only `close` is called.
 *
 * The bytes of a record or chunk are opaque, and may be a view of a larger buffer. In a new store they include a checksum.
 */
export interface StorageDriver {
  /**
   * Takes a lock that ends with the process, and returns the stored owner, if any. Changes no data. Throws `StorageError`
   * (`STORAGE_LOCKED`) if the data is in use.
   */
  lock(): Promise<StorageOwner | undefined>;
  /** Stores the owner of new data, atomically and durably. */
  create(owner: StorageOwner): Promise<unknown>;
  /** Returns the stored data, which must be durable. Changes no data. Throws if acknowledged data may be missing. */
  load(): Promise<StoredData>;
  /** Stores 1 to 1,000 records durably. They have at most 4 MiB, unless there is only one. A crash may leave a prefix of them. */
  append(records: readonly StoredRecord[]): Promise<unknown>;
  /**
   * Replaces the role's checkpoint, atomically and durably, and with or after that deletes the role's records at positions below `covers`.
   * `chunks` can be read once, and throws if the storage closes or fails meanwhile.
   */
  checkpoint(role: string, covers: number, chunks: Iterable<Uint8Array>): Promise<unknown>;
  /** Releases the lock and everything else. Called once, even if `lock` has failed or was never called. */
  close(): Promise<unknown>;
  /** A directory for the files of on-disk state machines, as durable as the data. It is read before `lock`. */
  readonly stateDirectory?: string | undefined;
  /** Returns roughly how many bytes may still be written. Called with every heartbeat, so return a value cached for up to a second. */
  freeBytes?(): number;
}
