import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorFrom } from '@synod/core';
import { retryIfBlocked } from '@synod/core/internal';
import { NodeDisk, type NodeFile } from '@synod/storage-file';
import { hasTooManyFiles, otherStorageError } from '@synod/storage-file/internal';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { corruptLogError, lockedError } from './errors.js';

/**
 * Name of a lock file that is used in addition to LevelDB's own. LevelDB's lock belongs to the whole process, so it is dropped by closing
 * any descriptor of its file, or by a failed attempt to lock it from a worker thread or another copy of this package. This lock belongs to
 * the open file instead.
 */
export const LOCK = 'owner.lock';

/** Matches the file names that `@synod/storage-file` uses. */
const FILE_STORAGE_NAMES = /^(IDENTITY|(segment|checkpoint)-\d+)$/;

/** The contents of `CURRENT` while LevelDB creates a database. Its first `open` replaces this manifest before it completes. */
const INITIAL_CURRENT = 'MANIFEST-000001\n';

const isLog = (name: string): boolean => name.endsWith('.log');
const isTable = (name: string): boolean => /\.(ldb|sst)$/.test(name);

/** Resolves to true if the directory is missing, or has no file of LevelDB or of the file storage. */
export const isUnusedDirectory = (directory: string): Promise<boolean> =>
  readdir(directory).then(
    (names) => !names.some((name) => name === 'CURRENT' || isLog(name) || isTable(name) || FILE_STORAGE_NAMES.test(name)),
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );

/** A database directory, locked exclusively for as long as the database is open. */
export class LockedDirectory {
  /**
   * LevelDB's `MANIFEST` file, held open and locked. The lock keeps a second process out even if the lock file was deleted and created
   * again. The open file also shows whether the directory has moved.
   */
  #manifest: NodeFile | undefined;

  private constructor(readonly disk: NodeDisk) {}

  /** Locks the directory, creating it if needed. Rejects if it is in use, or if LevelDB would create a new database over existing data. */
  static async acquire(directory: string, onLost?: (error: Error) => void): Promise<LockedDirectory> {
    const disk = new NodeDisk(directory, LOCK);
    if (!(await firstValueFrom(disk.lock(onLost)))) throw lockedError(disk.directory);
    const locked = new LockedDirectory(disk);
    try {
      await locked.#refuseIncompleteData();
      await locked.lockManifest();
      return locked;
    } catch (error) {
      await locked.release();
      throw error;
    }
  }

  /**
   * Makes LevelDB start over if a crash interrupted its creation of the database. LevelDB does not sync its first manifest, so after a
   * power failure it would reject that manifest as corrupt. Nothing is removed if any file may hold data.
   */
  async discardUnfinishedDatabase(): Promise<void> {
    const pathOf = (name: string): string => join(this.disk.directory, name);
    if ((await readFile(pathOf('CURRENT'), 'latin1').catch(() => '')) !== INITIAL_CURRENT) return;
    const names = await readdir(this.disk.directory);
    if (names.some(isTable) || names.includes('CONTENTS')) return;
    const logs = names.filter(isLog);
    for (const name of logs) if ((await stat(pathOf(name))).size > 0) return;
    // Remove the logs first, because a log without `CURRENT` is refused.
    for (const name of [...logs, 'CURRENT']) await retryIfBlocked(() => rm(pathOf(name)));
  }

  /** Locks LevelDB's current manifest. LevelDB starts a new manifest each time it is opened, and never in between. */
  async lockManifest(): Promise<void> {
    // On Windows, an open file cannot be deleted, and LevelDB's files cannot be opened a second time.
    if (process.platform === 'win32') return;
    const current = await readFile(join(this.disk.directory, 'CURRENT'), 'latin1').catch(() => '');
    const [, name] = /^(MANIFEST-\d+)\n$/.exec(current) ?? [];
    // Do nothing if LevelDB's manifest is already locked, or is corrupt or missing. LevelDB reports the last two cases itself.
    if (name === undefined || this.#manifest?.path.endsWith(name) || !(await readdir(this.disk.directory)).includes(name)) return;
    const older = this.#manifest;
    this.#manifest = await firstValueFrom(this.disk.open(name, 'existing'));
    if (older) await lastValueFrom(older.close());
  }

  /**
   * Resolves to an error if the database's files have been moved or removed. Returns undefined synchronously if the last check is recent
   * enough.
   */
  checkNotMoved(): Promise<Error | undefined> | undefined {
    return (
      this.#manifest?.place
        .checkIfDue()
        ?.then(async (moved) => moved ?? this.#missingLogError(await firstValueFrom(this.disk.list())))
        // Skip the check for moved or removed files if the process is out of file descriptors.
        .catch((error) => (hasTooManyFiles(error) ? undefined : errorFrom(error)))
    );
  }

  async release(): Promise<void> {
    try {
      if (this.#manifest) await lastValueFrom(this.#manifest.close());
    } finally {
      await lastValueFrom(this.disk.unlock());
    }
  }

  /**
   * Rejects a directory in which LevelDB would silently lose data. Without `CURRENT`, which is written before any data, LevelDB would
   * create a new database: it would delete its own old files, and the node would ignore data that another storage keeps there. Without a
   * log file, LevelDB would continue without the log's records.
   */
  async #refuseIncompleteData(): Promise<void> {
    const { directory } = this.disk;
    const names = await readdir(directory);
    if (names.includes('CURRENT')) {
      const missing = names.some(isTable) ? this.#missingLogError(names) : undefined;
      if (missing) throw missing;
      return;
    }
    if (names.some((name) => isLog(name) || isTable(name))) throw corruptLogError(directory, 'the file CURRENT is missing');
    const other = names.find((name) => FILE_STORAGE_NAMES.test(name));
    if (other !== undefined) throw otherStorageError(directory, other, '@synod/storage-file');
  }

  /** Returns an error if there is no log file. LevelDB always has one, because it creates the next before removing the previous. */
  #missingLogError(names: readonly string[]): Error | undefined {
    return names.some(isLog)
      ? undefined
      : corruptLogError(this.disk.directory, 'its *.log files are missing; they hold the newest records, and are not diagnostic logs');
  }
}
