import { close, closeSync, fdatasync, fstatSync, fsync, open, openSync, readSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { StorageError } from '@synod/core';
import { holdOpenLocks } from './file-locks.js';
import type { NewFile } from './new-file.js';

/** Under Plug'n'Play of yarn, file handles of `node:fs/promises` cannot sync. */
const [opens, closes, syncs, syncsData] = [promisify(open), promisify(close), promisify(fsync), promisify(fdatasync)];

const syncDirectory = async (path: string): Promise<void> => {
  const file = await opens(path, 'r');
  try {
    await syncs(file);
  } finally {
    await closes(file);
  }
};

/** Those that may have been made for it: `state/NAME` in the directory of the node. */
const directoriesOf = (path: string): readonly string[] => [dirname(path), join(path, '../..'), join(path, '../../..')];

/** In the index of a WAL, in the order of bytes of the machine: how many frames there are, and how many of them are in the file. */
const FRAMES = 16;
const MOVED = 96;
/** Then, in blocks of so many bytes, the page of each frame, and a table to find them. (https://www.sqlite.org/walformat.html#the_wal_index_file_format) */
const BLOCK = 32_768;
const PAGES_IN_BLOCK = 4096;
/** So many pages would have room where the first block tells of frames. */
const HEAD = 34;

const isLittle = new Uint8Array(new Uint32Array([1]).buffer)[0] === 1;

interface Use {
  users: number;
  readonly descriptors: number[];
}

/** By device and inode of a database. A node may start again in this process while a thread of its last life still works. */
const uses = new Map<string, Use>();

/**
 * Descriptors of a database's files, to read and to sync them. If a process closes one, POSIX drops all locks that the process has on the file, SQLite's too. So they
 * are closed last.
 */
export class OpenFile {
  readonly file: number;
  readonly wal: number;
  /** Of its WAL. */
  readonly #index: number;
  readonly #key: string;
  readonly #use: Use;
  /** Whether the file itself is durable, and its name. For the rest SQLite sees to it. */
  #isThere = false;
  /** Call it before the last connection closes, so that SQLite can merge and remove the WAL. */
  readonly releaseLocks: () => void;

  /** `written`: what SQLite found there, if that came from another node. */
  constructor(
    readonly path: string,
    private readonly written?: NewFile,
  ) {
    this.file = written?.file ?? openSync(path, 'r+');
    this.wal = openSync(`${path}-wal`, 'r+');
    this.#index = openSync(`${path}-shm`, 'r');
    const { dev, ino } = fstatSync(this.file, { bigint: true });
    this.#key = `${dev} ${ino}`;
    this.#use = uses.get(this.#key) ?? { users: 0, descriptors: [] };
    uses.set(this.#key, this.#use);
    this.#use.descriptors.push(this.file, this.wal, this.#index);
    this.use();
    this.releaseLocks = holdOpenLocks(this.file, this.#index);
  }

  /** Throws if the database or its WAL was deleted or replaced: further commits would be gone after a restart. */
  checkLinked(): void {
    if (fstatSync(this.file).nlink > 0 && fstatSync(this.wal).nlink > 0) return;
    throw new StorageError(
      'STATE_NOT_KEPT',
      `${this.path} or its WAL was deleted while in use. An SQLite tool does that after this process has opened and closed the file elsewhere, for example to copy it. Restart the node: it recovers from its log`,
    );
  }

  /** Read where SQLite shares it with other processes: to ask it means to wait for the disk. */
  get frames(): { readonly count: number; readonly moved: number } {
    const head = this.#read(0, MOVED + 4);
    return { count: head.getUint32(FRAMES, isLittle), moved: head.getUint32(MOVED, isLittle) };
  }

  /** The pages of frames, from number `first` on, counted from 0. */
  *pagesOfFrames(first: number, end: number): Generator<readonly [frame: number, page: number]> {
    for (let frame = first; frame < end; ) {
      const place = (frame + HEAD) % PAGES_IN_BLOCK;
      const count = Math.min(end - frame, PAGES_IN_BLOCK - place);
      const pages = this.#read(Math.floor((frame + HEAD) / PAGES_IN_BLOCK) * BLOCK + place * 4, count * 4);
      for (let i = 0; i < count; i++) yield [frame++, pages.getUint32(i * 4, isLittle)];
    }
  }

  /** Makes durable what was committed: it is in the WAL, or was moved from there by SQLite, which syncs both then. */
  async sync(): Promise<void> {
    this.use();
    try {
      if (!this.#isThere) {
        await this.written?.sync();
        // Windows makes names durable by itself.
        if (process.platform !== 'win32') for (const directory of directoriesOf(this.path)) await syncDirectory(directory);
        this.#isThere = true;
      }
      await syncsData(this.wal);
    } finally {
      this.release();
    }
  }

  use(): void {
    this.#use.users++;
  }

  release(): void {
    if (--this.#use.users > 0) return;
    uses.delete(this.#key);
    for (const descriptor of this.#use.descriptors) closeSync(descriptor);
  }

  #read(at: number, bytes: number): DataView {
    const view = new DataView(new ArrayBuffer(bytes));
    readSync(this.#index, view, 0, bytes, at);
    return view;
  }
}
