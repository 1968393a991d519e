import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import type { DatabaseFileHandles } from './database-file-handles.js';

// Detects a database file that was replaced by an older copy. SQLite applies a WAL to any file with the matching name, and an older file
// then silently lacks the pages in between. So `N.sqlite-base` records the current WAL's salt, and the slot that the main file had reached
// when that WAL started. (https://www.sqlite.org/fileformat2.html)

const TABLE_LEAF_PAGE_TYPE = 13;
/** Size in bytes of an integer in a SQLite record, by serial type. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 3, 4: 4, 5: 6 };
const SERIAL_TYPE_ONE = 9;

const readAt = (fd: number, position: number, length: number): Buffer => {
  const bytes = Buffer.alloc(length);
  readSync(fd, bytes, 0, length, position);
  return bytes;
};

const withFile = <T>(path: string, read: (fd: number) => T): T => {
  const fd = openSync(path, 'r');
  try {
    return read(fd);
  } finally {
    closeSync(fd);
  }
};

const saltOf = (wal: number): string => readAt(wal, 16, 8).toString('hex');

/**
 * Reads `_synod.next` directly from the main file, since SQLite cannot bypass an existing WAL. That table is on page 2 and has one short
 * row.
 */
const nextSlotIn = (file: number): number => {
  const size = readAt(file, 16, 2).readUInt16BE();
  const pageBytes = size === 1 ? 65_536 : size;
  const header = readAt(file, pageBytes, 10);
  if (header[0] !== TABLE_LEAF_PAGE_TYPE) return 0;
  // The cell has one byte each for its length, its rowid, the length of the record header, and the types of `id` and `next`.
  const cell = readAt(file, pageBytes + header.readUInt16BE(8), 300);
  const type = cell.readUInt8(4);
  const bytes = INTEGER_BYTES[type];
  return bytes === undefined ? Number(type === SERIAL_TYPE_ONE) : cell.readUIntBE(2 + cell.readUInt8(2), bytes);
};

/** True if the main file is older than the file that its WAL belongs to. Call it before SQLite opens the file and merges the two. */
export const isOlderThanWal = (path: string): boolean => {
  if (!existsSync(`${path}-base`) || !existsSync(`${path}-wal`)) return false;
  const [salt, next] = readFileSync(`${path}-base`, 'latin1').split(' ');
  return withFile(`${path}-wal`, saltOf) === salt && withFile(path, nextSlotIn) < Number(next);
};

/** Maintains the `-base` file of an open database, which records the slot at which the current WAL started. */
export class WalBase {
  #salt: string;

  constructor(private readonly opened: DatabaseFileHandles) {
    this.#salt = saltOf(opened.wal);
  }

  /**
   * Updates the `-base` file; call it after each commit. A new salt means that the previous WAL is fully checkpointed into the main file,
   * and synced.
   */
  committed(): void {
    const { wal, file, path } = this.opened;
    const salt = saltOf(wal);
    if (salt === this.#salt) return;
    this.#salt = salt;
    const next = nextSlotIn(file);
    if (next > 0) writeFileSync(`${path}-base`, `${salt} ${next}`);
  }

  closed(): void {
    const { path } = this.opened;
    if (!existsSync(`${path}-wal`)) rmSync(`${path}-base`, { force: true });
  }
}
