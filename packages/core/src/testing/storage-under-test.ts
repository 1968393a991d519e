import type { Storage, StorageCapabilities } from '../storage/storage.js';

/** The location of one node's data: a directory, a disk or a database. */
export interface StoragePlace {
  /**
   * Creates an unopened storage for this location, as a newly started process would. If the data does not outlive the storage object,
   * always returns the same object.
   */
  storage(): Storage;
  /**
   * Returns crash images: copies of the data as a crash at this moment could leave it. Each is a separate `StoragePlace`, which the suite
   * closes. Must include at least one copy of the files as they would be after the process was killed. Called often, including during
   * operations. Absent if the data does not outlive the storage object.
   */
  crashes?(): Promise<readonly StoragePlace[]>;
  /** Returns the size of the data in bytes. Absent if the data does not outlive the storage object. */
  size?(): Promise<number>;
  /** Injects a disk failure: all further writes fail, including writes of storages that are already open. */
  fail?(): void | Promise<void>;
  /**
   * Ends the failure that `fail` injected, so that writes succeed again. Failed writes may have left arbitrary data. If absent, the suite
   * does not test the storage on a disk that recovers.
   */
  repair?(): void | Promise<void>;
  /** Deletes the data. The suite closes every storage first. */
  close(): Promise<void>;
}

/** Describes the storage that `storageSuite` tests. */
export interface StorageUnderTest {
  readonly name: string;
  /** The `capabilities` of the storage. If it is `durable`, every `StoragePlace` must have `crashes` and `size`. */
  readonly capabilities: StorageCapabilities;
  /** True if the suite can inject write failures. Every `StoragePlace` must then have `fail`. */
  readonly failing?: boolean;
  /** Timeout in ms for any single wait in a test. The default of 20,000 is ample even on a busy machine. */
  readonly timeout?: number;
  /** Creates an empty location for the data of one node. */
  create(): Promise<StoragePlace>;
}
