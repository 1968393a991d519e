import { randomUUID } from 'node:crypto';
import type { ContentScan, StateRepair } from '@synod/core';
import { DatabaseScan } from './content-scan.js';
import type { Database } from './database.js';
import type { DatabaseStore } from './database-store.js';
import { isLocalFailure } from './result-codes.js';

/** SQLite error codes that indicate a corrupt file. Other errors, such as a full disk, are no reason to abandon the file. */
const CORRUPTION_CODES = /^SQLITE_(CORRUPT|NOTADB)/;

export const isCorruption = (error: unknown): error is Error =>
  CORRUPTION_CODES.test(String((error as { readonly code?: unknown } | null | undefined)?.code));

/** Tracks whether a machine's current database is damaged or known to be wrong, and scans it for comparisons with other replicas. */
export class DatabaseRepair implements StateRepair {
  #isSetAside = false;
  #damage: Error | undefined;
  #scan: DatabaseScan | undefined;

  /** `current` returns the database if it is open, and `open` opens it if necessary. `onSetAside` notifies the node's writer. */
  constructor(
    private readonly store: DatabaseStore,
    private readonly current: () => Database | undefined,
    private readonly open: () => Database,
    private readonly onSetAside: () => void,
  ) {}

  /** True if the database is known to be wrong, and has not been replaced yet. */
  get isSetAside(): boolean {
    return this.#isSetAside;
  }

  damage(): Error | undefined {
    if (this.store.onDisk === undefined) return undefined;
    const trouble = this.current()?.trouble;
    return this.#damage ?? (isCorruption(trouble) ? trouble : undefined);
  }

  /** Records that a logged entry failed. Its statements succeeded on their origin, so this database may differ from the others. */
  replayFailed(error: unknown): void {
    const cause = error instanceof Error ? error.cause : undefined;
    // Check both: a local failure may be wrapped, or may itself wrap the native error of `node:sqlite`.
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

  /** Call before the database is closed or replaced. */
  reset(): void {
    this.#scan?.close();
    this.#scan = this.#damage = undefined;
    this.#isSetAside = false;
  }
}

/** A corrupt file gets a digest that no other replica shares, so that it is replaced if a majority agrees on another one. */
const stepOf = (scan: DatabaseScan): string | undefined => {
  try {
    return scan.step();
  } catch (error) {
    // A statement can make a virtual table inconsistent on every replica, which `isLocalFailure` excludes.
    if (isCorruption(error) && isLocalFailure(error)) return `corrupt ${randomUUID()}`;
    throw error;
  }
};
