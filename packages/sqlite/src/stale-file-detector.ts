import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { retryIfBlockedSync } from '@synod/core/internal';
import type { DatabaseFileHandles } from './database-file-handles.js';
import { pageBytesOf } from './page-hasher.js';
import { errorCodeOf } from './result-codes.js';

// Detects a database file that was replaced by an older copy. SQLite applies a WAL to any file with the matching name, and an older file
// then silently lacks the pages in between. So `N.sqlite-base` records the current WAL's salt, and the slot that the main file had reached
// when that WAL started. (https://www.sqlite.org/fileformat2.html)

/** The page that ends with the only row of `_synod`. */
export const POSITION_PAGE = 2;
const CELL_POINTER_OFFSET = 8;
/** Max size of the row of `_synod`: 10 bytes of headers, and six integers. */
const MAX_CELL_BYTES = 10 + 6 * 8;
/** Size in bytes of an integer in a SQLite record, by serial type. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 3, 4: 4, 5: 6 };
const SERIAL_TYPE_ONE = 9;

export const readAt = (fd: number, position: number, length: number): Buffer => {
  const bytes = Buffer.alloc(length);
  readSync(fd, bytes, 0, length, position);
  return bytes;
};

export const withFile = <T>(path: string, read: (fd: number) => T): T => {
  const fd = openSync(path, 'r');
  try {
    return read(fd);
  } finally {
    closeSync(fd);
  }
};

const saltOf = (wal: number): string => readAt(wal, 16, 8).toString('hex');

/**
 * Returns `_synod.next` if `bytes` are exactly the B-tree cell of that table's row, and otherwise 0. The cell starts with one byte each for
 * the payload length, the rowid (0), the record header's length, and the types of the columns `id` (NULL) and `next`.
 */
const nextSlotInCell = (bytes: Buffer): number => {
  const [payloadBytes, rowid, headerBytes = 0, idType, nextType = 0] = bytes;
  if (payloadBytes !== bytes.length - 2 || rowid !== 0 || idType !== 0) return 0;
  const length = INTEGER_BYTES[nextType];
  if (length === undefined) return Number(nextType === SERIAL_TYPE_ONE);
  return headerBytes + length > payloadBytes ? 0 : bytes.readUIntBE(2 + headerBytes, length);
};

/** Returns `POSITION_PAGE` of the main database file. SQLite would also read the WAL. */
const positionPageOf = (file: number): Buffer => {
  const [pageBytes, reservedBytes] = [pageBytesOf(file), readAt(file, 20, 1).readUInt8()];
  return readAt(file, pageBytes, Math.max(pageBytes - reservedBytes, MAX_CELL_BYTES));
};

export const nextSlotInPage = (page: Buffer): number => nextSlotInCell(page.subarray(page.readUInt16BE(CELL_POINTER_OFFSET)));

/** Returns the next log slot to apply, as stored in the main database file. */
export const nextSlotIn = (file: number): number => nextSlotInPage(positionPageOf(file));

/**
 * Returns an upper bound for `nextSlotIn` that also holds after a power failure. An interrupted WAL checkpoint can tear the page, so that
 * its header points to another version of the row. The row itself lies within one sector, so this tries each position at which it can
 * start. The bound is exact unless other bytes look like the row, as do the remains of a much longer version. A disk that
 * garbles the row's sector can make the bound too low: the file is then refused as stale, and nothing is lost.
 */
const maxNextSlotIn = (file: number): number => {
  const tail = positionPageOf(file).subarray(-MAX_CELL_BYTES);
  return Math.max(...Array.from(tail.keys(), (start) => nextSlotInCell(tail.subarray(start))));
};

/**
 * True if the main database file was replaced by a copy that is older than its WAL. Call it before SQLite opens the file and merges the
 * two.
 */
export const isOlderThanWal = (path: string): boolean => {
  if (!existsSync(`${path}-base`) || !existsSync(`${path}-wal`)) return false;
  const [salt, next] = readFileSync(`${path}-base`, 'latin1').split(' ');
  return withFile(`${path}-wal`, saltOf) === salt && withFile(path, maxNextSlotIn) < Number(next);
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
    // That slot may come from a checkpoint of the new WAL, which a power failure could undo. Do without the check until the next WAL.
    if (this.handles.hasCheckpointBegun) return;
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
