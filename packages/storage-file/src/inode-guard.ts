import { stat } from 'node:fs/promises';
import { StorageError } from '@synod/core';

/** Time in ms for which an inode check stays valid. A check costs a tenth of a durable write, which is too much to do on every write. */
const INODE_CHECK_TTL_MS = 100;

interface Inode {
  readonly dev: bigint;
  readonly ino: bigint;
}

/**
 * Inode guard: detects whether a file or directory is still at its path. It, or a parent directory, may be removed, moved or replaced by a
 * copy while in use. Writes would then keep succeeding, but the next start would not find them.
 */
export class InodeGuard {
  #checkedAt = performance.now();
  #path: string;
  /** The pending rename of the guarded file, if any. Checks wait for it, so that it is not mistaken for an outside move. */
  #renaming: Promise<void> | undefined;
  /** The error that was passed to `fail`. Every later check returns that error, even if the file is still at its path. */
  #failure: Error | undefined;

  constructor(
    path: string,
    readonly opened: Inode,
  ) {
    this.#path = path;
  }

  /** Creates a guard for the file or directory that is currently at `path`. */
  static async of(path: string): Promise<InodeGuard> {
    return new InodeGuard(path, await stat(path, { bigint: true }));
  }

  get path(): string {
    return this.#path;
  }

  /** Runs `rename`, which moves the file to `path`, and then tracks the new path. */
  async trackRename(path: string, rename: () => Promise<void>): Promise<void> {
    this.#renaming = rename().then(() => {
      this.#path = path;
    });
    try {
      await this.#renaming;
    } finally {
      this.#renaming = undefined;
    }
  }

  /** Makes every later check return this error. */
  fail(error: Error): void {
    this.#failure = error;
  }

  /** Checks the path. Resolves to an error if the file has been moved, replaced or removed. */
  async check(): Promise<Error | undefined> {
    if (this.#failure) return this.#failure;
    // Wait for any pending rename of the file. Ignore its error, which the caller of `trackRename` receives.
    await this.#renaming?.catch(() => {});
    this.#checkedAt = performance.now();
    const path = this.#path;
    const found = await this.#checkPath(path);
    // Check again if the owner renamed the file while this check was in flight.
    return found !== undefined && (this.#renaming !== undefined || this.#path !== path) ? this.check() : found;
  }

  async #checkPath(path: string): Promise<Error | undefined> {
    try {
      const { dev, ino } = await stat(path, { bigint: true });
      return dev === this.opened.dev && ino === this.opened.ino ? undefined : this.#movedError('a different one is there');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return code === 'ENOENT' || code === 'ENOTDIR' ? this.#movedError('nothing is there') : (error as Error);
    }
  }

  /** Like `check`, but returns undefined if the last check is recent enough. */
  checkIfDue(): Promise<Error | undefined> | undefined {
    return this.#failure === undefined && performance.now() - this.#checkedAt < INODE_CHECK_TTL_MS ? undefined : this.check();
  }

  #movedError(found: string): StorageError {
    return new StorageError(
      'DATA_MOVED',
      `${this.path} was moved, replaced or removed while the node used it: ${found} now. The node is stopping, because its writes would be ` +
        'lost. Put the original directory back, then start the node again; never start it on a copy. If that ' +
        "directory is gone, so are the node's promises: the other nodes serve without it until you start it with an empty one and " +
        'replace it (docs/membership.md). Do that only if they are a working majority; otherwise see docs/backup.md',
    );
  }
}
