import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { retryIfBlockedSync } from '@synod/core/storage';
import type { DatabaseFileHandles } from './database-file-handles.js';
import { errorCodeOf } from './result-codes.js';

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
 * Returns the next log slot to apply (`_synod.next`) as stored in the main database file. It parses the file itself, because SQLite would
 * also read the WAL. That table is on page 2 and has one short row.
 */
const nextSlotIn = (file: number): number => {
  const size = readAt(file, 16, 2).readUInt16BE();
  const pageBytes = size === 1 ? 65_536 : size;
  const header = readAt(file, pageBytes, 10);
  if (header[0] !== TABLE_LEAF_PAGE_TYPE) return 0;
  // Parse the row's B-tree cell. It starts with one byte each for the payload length, the rowid, the record header's length, and the types
  // of the columns `id` and `next`.
  const cell = readAt(file, pageBytes + header.readUInt16BE(8), 300);
  const type = cell.readUInt8(4);
  const bytes = INTEGER_BYTES[type];
  return bytes === undefined ? Number(type === SERIAL_TYPE_ONE) : cell.readUIntBE(2 + cell.readUInt8(2), bytes);
};

/**
 * True if the main database file was replaced by a copy that is older than its WAL. Call it before SQLite opens the file and merges the
 * two.
 */
export const isOlderThanWal = (path: string): boolean => {
  if (!existsSync(`${path}-base`) || !existsSync(`${path}-wal`)) return false;
  const [salt, next] = readFileSync(`${path}-base`, 'latin1').split(' ');
  return withFile(`${path}-wal`, saltOf) === salt && withFile(path, nextSlotIn) < Number(next);
};

/**
 * Maintains the `-base` file of an open database, which records the log slot at which the current WAL started. `isOlderThanWal` uses it to
 * detect a database file that was replaced by an older copy.
 */
export class StaleFileDetector {
  #salt: string;

  constructor(private readonly handles: DatabaseFileHandles) {
    this.#salt = saltOf(handles.wal);
  }

  /**
   * Updates the `-base` file if the WAL has restarted; call it after each commit. A new salt in the WAL header shows that the previous WAL
   * is fully checkpointed into the main file, and synced.
   */
  onCommit(): void {
    const { wal, file, path } = this.handles;
    const salt = saltOf(wal);
    if (salt === this.#salt) return;
    this.#salt = salt;
    const next = nextSlotIn(file);
    try {
      if (next > 0) writeFileSync(`${path}-base`, `${salt} ${next}`);
    } catch (error) {
      // On a full disk, do without the check until the next WAL. An empty or outdated record matches no WAL.
      if (!/^(ENOSPC|EDQUOT)$/.test(errorCodeOf(error))) throw error;
    }
  }

  onClose(): void {
    const { path } = this.handles;
    if (!existsSync(`${path}-wal`)) retryIfBlockedSync(() => rmSync(`${path}-base`, { force: true }));
  }
}
