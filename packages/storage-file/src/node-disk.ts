import fs from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rename, stat, statfs, unlink } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { ConfigurationError, StorageError } from '@synod/core';
import { blockBytes, retryIfBlocked } from '@synod/core/internal';
import type { Disk } from '@synod/core/storage';
import { defer, lastValueFrom, type Observable } from 'rxjs';
import { lockFile } from './file-lock.js';
import type { FileLock } from './file-lock-types.js';
import { InodeGuard } from './inode-guard.js';
import { NodeFile, PRIVATE_DIRECTORY_MODE, withPathInError } from './node-file.js';
import { makePrivate } from './private-directory.js';

/** Opens a directory for syncing. Returns undefined on Windows, which cannot open directories; see `renameFile`. */
const openDirectory = async (directory: string): Promise<FileHandle | undefined> =>
  process.platform === 'win32' ? undefined : open(directory, 'r');

/** Syncs by file descriptor, because `handle.sync()` is not implemented under Yarn Plug'n'Play. */
const sync = async (handle: FileHandle, path: string): Promise<void> =>
  promisify(fs.fsync)(handle.fd).catch((error: Error) => {
    throw withPathInError(error, path);
  });

const syncDirectory = async (directory: string): Promise<void> => {
  const handle = await openDirectory(directory);
  if (handle) await sync(handle, directory).finally(() => handle.close());
};

/**
 * Renames a file. Windows cannot sync the directory afterwards, so there the file is synced under its new name, which commits the file
 * system's journal. Otherwise the manifest could reach the disk before the name that it refers to.
 */
const renameFile = async (from: string, to: string): Promise<void> => {
  if (process.platform !== 'win32') return rename(from, to);
  // Open the file first, so that the caller can retry if the process is out of file descriptors.
  const handle = await open(from, 'r+');
  try {
    await retryIfBlocked(() => rename(from, to));
    await sync(handle, to);
  } finally {
    await handle.close();
  }
};

/**
 * Creates `directory` and its missing parents, and resolves to the topmost one created. Node's recursive `mkdir` is not used, because it
 * loops forever where directories cannot be created and the OS reports `ENOENT`, such as below `/proc`.
 */
const mkdirRecursive = async (directory: string): Promise<string | undefined> => {
  const make = (): Promise<string | undefined> =>
    mkdir(directory, PRIVATE_DIRECTORY_MODE).then(
      () => directory,
      async (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ENOENT' && (await stat(directory).catch(() => undefined))?.isDirectory()) return undefined;
        throw error;
      },
    );
  try {
    return await make();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || directory === dirname(directory)) throw error;
    const topmost = await mkdirRecursive(dirname(directory));
    const made = await make();
    return topmost ?? made;
  }
};

/**
 * Creates `directory` and its missing parents, and syncs all entries on the path. Existing ones are synced too, because a power failure or
 * an interrupted start may have left them unsynced.
 */
const makeDirectory = async (directory: string): Promise<void> => {
  let topmost = await mkdirRecursive(directory);
  for (let made = directory; made !== dirname(made); made = dirname(made)) {
    const syncing = syncDirectory(dirname(made));
    // Ignore errors for directories that this call did not create, since this user may not have access to them.
    await (topmost === undefined ? syncing.catch(() => {}) : syncing);
    if (made === topmost) topmost = undefined;
  }
};

/**
 * A `Disk` backed by a file system directory, through Node's `fs`. Supports Linux and macOS, and Windows to the extent that its file
 * systems order renames.
 *
 * The holder of the directory lock also locks each file that it opens. So if the lock file is deleted and another process locks a new one,
 * that process is refused at the first file that is in use.
 */
export class NodeDisk implements Disk {
  /** @internal */
  readonly isFileSystem = true;
  readonly directory: string;
  #lock: FileLock | undefined;
  /** Detects whether the locked directory has been moved or replaced. */
  #inodeGuard: InodeGuard | undefined;
  /**
   * Handle of the locked directory. It is kept open for syncing, because the process may be out of file descriptors when a sync is needed.
   */
  #handle: FileHandle | undefined;
  /** Inode guards of the opened files, by name, so that a file can be renamed while it is open. */
  readonly #fileGuards = new Map<string, InodeGuard>();

  /** `lockName` is the name of the directory's lock file, which `list` omits. */
  constructor(
    directory: string,
    readonly lockName = 'LOCK',
  ) {
    if (typeof directory !== 'string')
      throw new ConfigurationError(
        'BAD_OPTION',
        `storage: directory is ${JSON.stringify(directory)}; it must be a path, such as './data/a'`,
      );
    this.directory = resolve(directory);
  }

  /** Creates the directory if needed, makes it private to this user, and locks it. */
  lock(onLost?: (error: Error) => void): Observable<boolean> {
    return defer(async () => {
      await makeDirectory(this.directory);
      await makePrivate(this.directory);
      return lastValueFrom(this.lockExisting(onLost));
    });
  }

  /** @internal Locks the directory without changing it, for a reader. */
  lockExisting(onLost?: (error: Error) => void): Observable<boolean> {
    return defer(async () => {
      // A node and a restore may share one part. A failed attempt must not replace the node's lock.
      if (this.#lock !== undefined) return false;
      this.#inodeGuard = await InodeGuard.of(this.directory);
      // Open the directory before taking the lock, so that running out of file descriptors here does not leave the lock held.
      const handle = await openDirectory(this.directory);
      try {
        this.#lock = await lockFile(this.#path(this.lockName), (error) => {
          this.#onLockLost(error);
          onLost?.(error);
        });
      } finally {
        if (this.#lock) this.#handle = handle;
        else await handle?.close();
      }
      return this.#lock !== undefined;
    });
  }

  /** Releases the lock. The lock file stays, because removing it would let two processes lock two different files of that name. */
  unlock(): Observable<void> {
    return defer(async () => {
      const lock = this.#lock;
      this.#lock = undefined;
      await this.#handle?.close();
      this.#handle = undefined;
      await lock?.release();
    });
  }

  list(): Observable<readonly string[]> {
    return this.#unlessMoved(async () => (await readdir(this.directory)).filter((name) => name !== this.lockName).sort());
  }

  open(name: string, mode: 'create' | 'existing'): Observable<NodeFile> {
    const path = this.#path(name);
    return this.#unlessMoved(async () => {
      const file = await NodeFile.open(path, mode, (fd) => this.#lockOpenedFile(fd, path));
      // Check again that the data directory is still at its path, because it may have been replaced while the file was being opened.
      const moved = await this.#checkMoved();
      if (moved !== undefined) {
        await lastValueFrom(file.close());
        throw moved;
      }
      this.#fileGuards.set(name, file.place);
      return file;
    });
  }

  rename(from: string, to: string): Observable<void> {
    return this.#unlessMoved(async () => {
      const path = this.#path(to);
      const guard = this.#fileGuards.get(from);
      if (guard === undefined) return renameFile(this.#path(from), path);
      await guard.trackRename(path, () => renameFile(this.#path(from), path));
      this.#fileGuards.delete(from);
      this.#fileGuards.set(to, guard);
    });
  }

  remove(name: string): Observable<void> {
    return this.#unlessMoved(async () => {
      await retryIfBlocked(() => unlink(this.#path(name)));
      this.#fileGuards.delete(name);
    });
  }

  syncDirectory(): Observable<void> {
    return this.#unlessMoved(() => (this.#handle ? sync(this.#handle, this.directory) : syncDirectory(this.directory)));
  }

  readNow(name: string): Uint8Array {
    const { buffer, byteOffset, length } = fs.readFileSync(this.#path(name));
    // Return a plain Uint8Array: subarrays of a Buffer are also Buffers, which take several times as long to create.
    return new Uint8Array(buffer, byteOffset, length);
  }

  readRangeNow(name: string, position: number, length: number): Uint8Array {
    const descriptor = fs.openSync(this.#path(name), 'r');
    try {
      const bytes = new Uint8Array(length);
      let filled = 0;
      for (let read = 1; read > 0 && filled < length; filled += read)
        read = fs.readSync(descriptor, bytes, filled, length - filled, position + filled);
      return bytes.subarray(0, filled);
    } finally {
      fs.closeSync(descriptor);
    }
  }

  space(): Observable<{ free: number; total: number }> {
    return this.#unlessMoved(async () => {
      const found = await statfs(this.directory);
      const bytes = blockBytes(found);
      return { free: found.bavail * bytes, total: found.blocks * bytes };
    });
  }

  /**
   * Runs `work` only if the locked directory is still at its path. A directory that has replaced it may be a copy, and must not be touched.
   */
  #unlessMoved<T>(work: () => Promise<T>): Observable<T> {
    return defer(async () => {
      const moved = await this.#checkMoved();
      if (moved) throw moved;
      try {
        return await work();
      } catch (error) {
        // If the directory was moved in the meantime, report that as the real cause.
        throw (await this.#checkMoved()) ?? error;
      }
    });
  }

  async #checkMoved(): Promise<Error | undefined> {
    return this.#lock && this.#inodeGuard?.check();
  }

  /**
   * Makes later syncs and durable writes of all open files fail, after the directory lock is lost. Another process may be using the
   * directory, so these writes must not be acknowledged.
   */
  #onLockLost(error: Error): void {
    for (const guard of [this.#inodeGuard, ...this.#fileGuards.values()]) guard?.fail(error);
  }

  #lockOpenedFile(fd: number, path: string): void {
    if (this.#lock === undefined || this.#lock.add(fd)) return;
    throw new StorageError(
      'STORAGE_LOCKED',
      `${path} is in use by another process, running or suspended, although ${this.lockName} was free: the lock file was removed. Stop that ` +
        `process first. Never remove ${this.lockName}: it does not indicate a crash, and a leftover one never blocks a start`,
    );
  }

  #path(name: string): string {
    return join(this.directory, name);
  }
}
