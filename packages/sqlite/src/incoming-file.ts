import { close, fdatasync, fsync, openSync, renameSync, rmSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { StorageError } from '@synod/core';
import { retryIfBlockedSync } from '@synod/core/internal';
import { PageHasher } from './page-hasher.js';

/** Bytes written between background syncs. One large sync at the end would delay any other sync at that time. */
const SYNC_INTERVAL_BYTES = 16 * 1024 * 1024;

/** File name suffix used until the file is complete, so that it is not mistaken for a database. */
export const PARTIAL_FILE_SUFFIX = '.part';

/** A database file that is received from another node and written chunk by chunk. */
export class IncomingFile {
  readonly file: number;
  /** Follows the chunks, so that hashing the whole file does not block the node at the end. */
  readonly hasher: PageHasher;
  #bytes = 0;
  #unsyncedBytes = 0;
  #isSyncing = false;
  /** The chain of background syncs. It stays rejected after a failure, because a later sync would not report that failure. */
  #synced: Promise<unknown> = Promise.resolve();

  constructor(private readonly path: string) {
    this.file = this.#withStorageError(() => openSync(path + PARTIAL_FILE_SUFFIX, 'w+'));
    this.hasher = new PageHasher(this.file);
  }

  add(chunk: Uint8Array): void {
    this.#withStorageError(() => {
      for (let at = 0; at < chunk.length;) at += writeSync(this.file, chunk, at);
      this.hasher.advance((this.#bytes += chunk.length));
    });
    this.#unsyncedBytes += chunk.length;
    if (this.#unsyncedBytes < SYNC_INTERVAL_BYTES || this.#isSyncing) return;
    this.#unsyncedBytes = 0;
    this.#isSyncing = true;
    this.#synced = this.#synced.then(() => promisify(fdatasync)(this.file));
    this.#synced.then(
      () => {
        this.#isSyncing = false;
      },
      () => {},
    );
  }

  /** Renames the file to its final name. Call it after the last chunk. */
  finish(): void {
    this.#withStorageError(() => retryIfBlockedSync(() => renameSync(this.path + PARTIAL_FILE_SUFFIX, this.path)));
  }

  async sync(): Promise<void> {
    await this.#synced;
    await promisify(fsync)(this.file);
  }

  /** Deletes and closes the unfinished file. Call it only when no more chunks will be added. */
  remove(): void {
    retryIfBlockedSync(() => rmSync(this.path + PARTIAL_FILE_SUFFIX, { force: true }));
    this.#synced.catch(() => {}).finally(() => close(this.file, () => {}));
  }

  #withStorageError<T>(work: () => T): T {
    try {
      return work();
    } catch (cause) {
      throw new StorageError(
        'STATE_NOT_KEPT',
        `this node cannot write ${this.path}, which it is fetching from another node: ${(cause as Error).message}. Fix the cause and restart the node: nothing is lost`,
        { cause },
      );
    }
  }
}
