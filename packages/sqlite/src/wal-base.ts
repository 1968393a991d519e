import { closeSync, existsSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from 'node:fs';
import type { OpenFile } from './open-file.js';

// SQLite applies a WAL to whatever file has the matching name, and an older file then silently lacks the pages in between. So `N.sqlite-base`
// records, for the salt of the present WAL, how far the main file had come when that WAL began. (https://www.sqlite.org/fileformat2.html)

const TABLE_LEAF = 13;
/** By serial type, the bytes of an integer in a record. */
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

/** `_synod.next` in the main file alone, which SQLite cannot read while there is a WAL. That table is on page 2 and has one short row. */
const nextSlotIn = (file: number): number => {
  const size = readAt(file, 16, 2).readUInt16BE();
  const pageBytes = size === 1 ? 65_536 : size;
  const header = readAt(file, pageBytes, 10);
  if (header[0] !== TABLE_LEAF) return 0;
  // The cell has one byte each for its length, its rowid, the length of the record header, and the types of `id` and `next`.
  const cell = readAt(file, pageBytes + header.readUInt16BE(8), 300);
  const type = cell.readUInt8(4);
  const bytes = INTEGER_BYTES[type];
  return bytes === undefined ? Number(type === SERIAL_TYPE_ONE) : cell.readUIntBE(2 + cell.readUInt8(2), bytes);
};

/** Whether the main file is older than the one to which its WAL belongs. Call it before SQLite opens the file, and merges both. */
export const isOlderThanWal = (path: string): boolean => {
  if (!existsSync(`${path}-base`) || !existsSync(`${path}-wal`)) return false;
  const [salt, next] = readFileSync(`${path}-base`, 'latin1').split(' ');
  return withFile(`${path}-wal`, saltOf) === salt && withFile(path, nextSlotIn) < Number(next);
};

/** Maintains the record of an open database. */
export class WalBase {
  #salt: string;

  constructor(private readonly opened: OpenFile) {
    this.#salt = saltOf(opened.wal);
  }

  /** Call it after each commit. A new salt means that the main file has all of the previous WAL, and is synced. */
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
