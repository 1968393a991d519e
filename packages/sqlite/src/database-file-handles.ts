import { close, closeSync, fdatasync, fstatSync, fsync, open, openSync, readSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { StorageError } from '@synod/core';
import { holdOpenLocks } from './duplicate-sqlite-locks.js';
import type { IncomingFile } from './incoming-file.js';
import { pageBytesOf } from './page-hasher.js';

/** Promisified callback functions, because file handles from `node:fs/promises` cannot sync under Yarn Plug'n'Play. */
const [openAsync, closeAsync, fsyncAsync, fdatasyncAsync] = [promisify(open), promisify(close), promisify(fsync), promisify(fdatasync)];

export const syncDirectory = async (path: string): Promise<void> => {
  const file = await openAsync(path, 'r');
  try {
    await fsyncAsync(file);
  } finally {
    await closeAsync(file);
  }
};

/** Returns the directories that may have been created for the database file: `state/NAME`, `state` and the node's data directory. */
const directoriesOf = (path: string): readonly string[] => [dirname(path), join(path, '../..'), join(path, '../../..')];

/**
 * Offsets of two counters in the WAL index header, in native byte order: total frames, and frames already checkpointed into the database
 * file.
 */
const FRAME_COUNT_OFFSET = 16;
const CHECKPOINTED_COUNT_OFFSET = 96;
/** Offset of the number of frames that checkpoints have attempted to copy. SQLite raises it before it writes to the database file. */
const ATTEMPTED_COUNT_OFFSET = 128;
/**
 * Size in bytes of a WAL index block. Each block holds the page number of each frame, and a lookup table.
 * (https://www.sqlite.org/walformat.html#the_wal_index_file_format)
 */
const INDEX_BLOCK_BYTES = 32_768;
const PAGES_IN_BLOCK = 4096;
/** Size of the WAL index header, counted in page-number entries. The first block of the index holds this many fewer entries. */
const INDEX_HEADER_ENTRIES = 34;

/** Header sizes in bytes of the WAL and of each WAL frame. (https://www.sqlite.org/fileformat2.html#walformat) */
const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;

const isLittleEndian = new Uint8Array(new Uint32Array([1]).buffer)[0] === 1;

interface SharedHandles {
  users: number;
  readonly descriptors: number[];
}

/**
 * Reference-counted descriptors, keyed by the database file's device and inode. A node may restart in this process while a thread of its
 * previous incarnation is still running.
 */
const handlesByFile = new Map<string, SharedHandles>();

/**
 * File descriptors for reading and syncing a database's files. They are closed last, because on any close POSIX drops all of the process's
 * locks on that file, including SQLite's.
 */
export class DatabaseFileHandles {
  readonly file: number;
  readonly wal: number;
  /** Descriptor of the WAL index (`-shm`) file. */
  readonly #walIndex: number;
  readonly #key: string;
  readonly #sharedHandles: SharedHandles;
  /** True once the database file and its directory entry are durable. SQLite syncs later changes to that file itself. */
  #isFileDurable = false;
  /**
   * Releases this package's copies of SQLite's file locks (see `holdOpenLocks`). Call it before the last connection closes, so that SQLite
   * can checkpoint and remove the WAL.
   */
  readonly releaseLocks: () => void;

  /** Opens descriptors for the database at `path`. If that file was received from another node, `incoming` provides its descriptor. */
  constructor(
    readonly path: string,
    private readonly incoming?: IncomingFile,
  ) {
    this.file = incoming?.file ?? openSync(path, 'r+');
    this.wal = openSync(`${path}-wal`, 'r+');
    this.#walIndex = openSync(`${path}-shm`, 'r');
    const { dev, ino } = fstatSync(this.file, { bigint: true });
    this.#key = `${dev} ${ino}`;
    this.#sharedHandles = handlesByFile.get(this.#key) ?? { users: 0, descriptors: [] };
    handlesByFile.set(this.#key, this.#sharedHandles);
    this.#sharedHandles.descriptors.push(this.file, this.wal, this.#walIndex);
    this.retain();
    this.releaseLocks = holdOpenLocks(this.file, this.#walIndex);
  }

  /** Throws if the database or its WAL was deleted or replaced, because further commits would be lost on restart. */
  checkLinked(): void {
    if (fstatSync(this.file).nlink > 0 && fstatSync(this.wal).nlink > 0) return;
    throw new StorageError(
      'STATE_NOT_KEPT',
      `${this.path} or its WAL was deleted while in use. An SQLite tool does that after this process has opened and closed the file elsewhere, for example to copy it. Restart the node: it recovers from its log`,
    );
  }

  /**
   * The number of WAL frames, and how many are checkpointed. Read from the shared WAL index, because querying SQLite would wait for the
   * disk.
   */
  get frames(): { readonly count: number; readonly checkpointed: number } {
    const head = this.#read(0, CHECKPOINTED_COUNT_OFFSET + 4);
    return {
      count: head.getUint32(FRAME_COUNT_OFFSET, isLittleEndian),
      checkpointed: head.getUint32(CHECKPOINTED_COUNT_OFFSET, isLittleEndian),
    };
  }

  /** True if a checkpoint may have copied frames of the current WAL into the database file. */
  get hasCheckpointBegun(): boolean {
    return this.#read(ATTEMPTED_COUNT_OFFSET, 4).getUint32(0) !== 0;
  }

  /** Returns the WAL offset of the newest content of each page that is not yet checkpointed into the file. */
  pendingPages(): ReadonlyMap<number, number> {
    const { count, checkpointed } = this.frames;
    const frameBytes = FRAME_HEADER_BYTES + pageBytesOf(this.file);
    const offsets = new Map<number, number>();
    for (const [frame, page] of this.#pagesOfFrames(checkpointed, count))
      offsets.set(page, WAL_HEADER_BYTES + frame * frameBytes + FRAME_HEADER_BYTES);
    return offsets;
  }

  /** Yields the page number of each WAL frame from `first` (zero-based) up to, but excluding, `end`. */
  *#pagesOfFrames(first: number, end: number): Generator<readonly [frame: number, page: number]> {
    for (let frame = first; frame < end;) {
      const entryIndex = (frame + INDEX_HEADER_ENTRIES) % PAGES_IN_BLOCK;
      const count = Math.min(end - frame, PAGES_IN_BLOCK - entryIndex);
      const pages = this.#read(Math.floor((frame + INDEX_HEADER_ENTRIES) / PAGES_IN_BLOCK) * INDEX_BLOCK_BYTES + entryIndex * 4, count * 4);
      for (let i = 0; i < count; i++) yield [frame++, pages.getUint32(i * 4, isLittleEndian)];
    }
  }

  /** Makes all commits durable. A commit is either still in the WAL, or SQLite has checkpointed it and synced both files. */
  async sync(): Promise<void> {
    this.retain();
    try {
      if (!this.#isFileDurable) {
        await this.incoming?.sync();
        // Windows makes directory entries durable without an explicit sync.
        if (process.platform !== 'win32') for (const directory of directoriesOf(this.path)) await syncDirectory(directory);
        this.#isFileDurable = true;
      }
      await fdatasyncAsync(this.wal);
    } finally {
      this.release();
    }
  }

  retain(): void {
    this.#sharedHandles.users++;
  }

  release(): void {
    if (--this.#sharedHandles.users > 0) return;
    handlesByFile.delete(this.#key);
    for (const descriptor of this.#sharedHandles.descriptors) closeSync(descriptor);
  }

  #read(at: number, bytes: number): DataView {
    const view = new DataView(new ArrayBuffer(bytes));
    readSync(this.#walIndex, view, 0, bytes, at);
    return view;
  }
}
