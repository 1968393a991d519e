import { randomUUID } from 'node:crypto';
import type { ContentScan, StateRepair } from '@synod/core';
import type { Database } from './database.js';
import { DatabaseScan } from './database-scan.js';
import type { DatabaseStore } from './database-store.js';
import { isCorruption, isLocalCorruption, isLocalFailure } from './result-codes.js';

/** Tracks whether a machine's current database is damaged or known to be wrong, and scans it for comparisons with other replicas. */
export class DatabaseRepair implements StateRepair {
  #isSetAside = false;
  #damage: Error | undefined;
  #scan: DatabaseScan | undefined;

  /**
   * `current` returns the database if it is open, and `open` opens it if necessary. `onSetAside` is called when the database's contents are
   * found to be wrong, so that the node stops running transactions on it.
   */
  constructor(
    private readonly store: DatabaseStore,
    private readonly current: () => Database | undefined,
    private readonly open: () => Database,
    private readonly onSetAside: () => void,
  ) {}

  /** True if this replica's database is known to have wrong contents, and has not been replaced yet. */
  get isSetAside(): boolean {
    return this.#isSetAside;
  }

  damage(): Error | undefined {
    if (this.store.onDisk === undefined) return undefined;
    const failure = this.current()?.failure;
    return this.#damage ?? (isCorruption(failure) ? failure : undefined);
  }

  /**
   * Records that the SQL of a log entry failed on this replica. It succeeded on the node that first ran it, so this database may have
   * diverged from the other replicas.
   */
  replayFailed(error: unknown): void {
    const cause = error instanceof Error ? error.cause : undefined;
    // Ignore a failure of this machine, such as a full disk, in either `error` or its cause: it does not show that the replica has
    // diverged.
    if (cause !== undefined && !isLocalFailure(error) && !isLocalFailure(cause)) this.#damage ??= error as Error;
  }

  setAside(): void {
    this.#isSetAside = true;
    this.store.onDisk?.keepWhenReplaced();
    this.onSetAside();
  }

  scan(): ContentScan | undefined {
    const db = this.open();
    if (db.progress.isAhead) return undefined;
    const scan = new DatabaseScan(this.store.readerOf(db));
    this.#scan = scan;
    return { step: () => stepOf(scan), close: () => scan.close() };
  }

  /** Ends any running scan and clears the recorded damage. Call it before the database is closed or replaced. */
  reset(): void {
    this.#scan?.close();
    this.#scan = this.#damage = undefined;
    this.#isSetAside = false;
  }
}

/**
 * Runs one step of a scan, and returns the digest after the last one. A corrupt file gets a random digest that no other replica shares, so
 * it is replaced if a majority agrees on another digest.
 */
const stepOf = (scan: DatabaseScan): string | undefined => {
  try {
    return scan.step();
  } catch (error) {
    if (isLocalCorruption(error)) return `corrupt ${randomUUID()}`;
    throw error;
  }
};
