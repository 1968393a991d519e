import { close, fdatasync, fsync, openSync, renameSync, rmSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { StorageError } from '@synod/core';

/** Bytes after which what was written is given to the disk: all at the end would hold up whatever is synced then. */
const SYNC_EVERY = 16 * 1024 * 1024;

/** What a file is called until it is whole: nobody is to take it for a database. */
export const UNFINISHED = '.part';

/** A file that is written piece by piece. */
export class NewFile {
  readonly file: number;
  #unsynced = 0;
  #isSyncing = false;
  /** Rejects if a sync failed: a later one would not tell of it. */
  #synced: Promise<unknown> = Promise.resolve();

  constructor(private readonly path: string) {
    this.file = this.#attempt(() => openSync(path + UNFINISHED, 'w+'));
  }

  add(piece: Uint8Array): void {
    this.#attempt(() => {
      for (let at = 0; at < piece.length; ) at += writeSync(this.file, piece, at);
    });
    this.#unsynced += piece.length;
    if (this.#unsynced < SYNC_EVERY || this.#isSyncing) return;
    this.#unsynced = 0;
    this.#isSyncing = true;
    this.#synced = this.#synced.then(() => promisify(fdatasync)(this.file));
    this.#synced.then(
      () => {
        this.#isSyncing = false;
      },
      () => {},
    );
  }

  /** Everything has come. */
  finish(): void {
    this.#attempt(() => renameSync(this.path + UNFINISHED, this.path));
  }

  async sync(): Promise<void> {
    await this.#synced;
    await promisify(fsync)(this.file);
  }

  /** Nobody adds more, or needs it. */
  remove(): void {
    rmSync(this.path + UNFINISHED, { force: true });
    this.#synced.catch(() => {}).finally(() => close(this.file, () => {}));
  }

  #attempt<T>(work: () => T): T {
    try {
      return work();
    } catch (cause) {
      throw new StorageError(
        'STATE_NOT_KEPT',
        `this node cannot write ${this.path}, which comes from another node: ${(cause as Error).message}. Mend that, and start it again: nothing is lost`,
        { cause },
      );
    }
  }
}
