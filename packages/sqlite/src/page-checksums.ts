import * as fs from 'node:fs';
import { crc32 } from '@synod/core/internal';
import { DatabaseFileHandles } from './database-file-handles.js';
import { connect } from './load-driver.js';
import { CHECKSUM_BYTES, checksumOfPage, PageHasher, pageBytesOf } from './page-hasher.js';
import { errorCodeOf, isCorruption } from './result-codes.js';
import { nextSlotIn, nextSlotInPage, POSITION_PAGE, readAt, withFile } from './stale-file-detector.js';

const SUFFIX = '-sums';
/** The header holds a slot as a double, and the CRC-32 of that. */
const [SLOT_BYTES, HEADER_BYTES] = [8, 12];

/** Writes to a checksum file, as plain data that a worker thread can receive. */
export interface ChecksumUpdate {
  readonly path: string;
  /** The descriptor of the WAL. */
  readonly wal: number;
  /** The checksum at the index `i` of `checksums` belongs at `positions[i]` in the file. */
  readonly positions: readonly number[];
  readonly checksums: Uint8Array;
  readonly header: Uint8Array;
}

/**
 * Makes an update durable. The WAL is synced first, so that no checksum describes a page that a power failure could lose. The checkpoint
 * worker runs the source text of this function, which therefore uses only its parameters.
 */
export const writeChecksums = (files: typeof fs, { path, wal, positions, checksums, header }: ChecksumUpdate): void => {
  files.fdatasyncSync(wal);
  const sums = files.openSync(path, 'r+');
  try {
    for (let i = 0; i < positions.length; i++) files.writeSync(sums, checksums, i * 4, 4, positions[i]);
    files.writeSync(sums, header, 0, header.length, 0);
    files.fdatasyncSync(sums);
  } finally {
    files.closeSync(sums);
  }
};

const headerOf = (nextSlot: number): Buffer => {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeDoubleBE(nextSlot);
  header.writeUInt32BE(crc32(header, 0, 0, SLOT_BYTES), SLOT_BYTES);
  return header;
};

/**
 * Maintains `N.sqlite-sums`, which has a checksum for each page of the database file, because SQLite has none.
 *
 * The checksums of the WAL's pages become durable before a WAL checkpoint copies them. So after any stop, each page of the file either
 * matches its checksum, or is replaced by a frame of the WAL, which SQLite verifies itself.
 *
 * The header names the slot that the database had reached at the last update. A file beyond that slot was checkpointed by another program,
 * such as a SQLite tool or an earlier release. Its checksums are outdated and prove nothing, so they are computed again.
 */
export class PageChecksums {
  readonly #path: string;

  constructor(private readonly handles: DatabaseFileHandles) {
    this.#path = handles.path + SUFFIX;
  }

  /** The slot in the header, or undefined if the checksums are missing or outdated. */
  get #recordedSlot(): number | undefined {
    // Read the file's slot first, because a checkpoint in flight raises it after the header's.
    const slotInFile = nextSlotIn(this.handles.file);
    if (!fs.existsSync(this.#path)) return undefined;
    const header = withFile(this.#path, (sums) => readAt(sums, 0, HEADER_BYTES));
    const slot = header.readDoubleBE();
    return header.equals(headerOf(slot)) && slot >= slotInFile ? slot : undefined;
  }

  /** Reads the whole file, and describes its damage, if it has any. `nextSlot` and `pageCount` include the contents of the WAL. */
  findDamage(nextSlot: number, pageCount: number): string | undefined {
    const pagesInWal = this.handles.pendingPages();
    const recordedSlot = this.#recordedSlot;
    if (recordedSlot === undefined) return undefined;
    if (nextSlot < recordedSlot) return `it has everything up to slot ${nextSlot}, but has had slot ${recordedSlot - 1}`;
    const size = pageCount * CHECKSUM_BYTES;
    const recorded = this.#read(pageCount);
    const found = Buffer.concat([new PageHasher(this.handles.file).finish()], size);
    for (let page = 1, at = 0; page <= pageCount; page++, at += CHECKSUM_BYTES)
      if (found.readUInt32BE(at) !== recorded.readUInt32BE(at) && !pagesInWal.has(page)) return this.#mismatchText(page);
    return undefined;
  }

  /** Returns a function that describes the damage of a page, if it has any. It is valid for the pages that are not in the WAL now. */
  verifier(pageCount: number): (page: number, bytes: Uint8Array) => string | undefined {
    if (this.#recordedSlot === undefined) return () => undefined;
    const recorded = this.#read(pageCount);
    return (page, bytes) =>
      checksumOfPage(page, page === 1 ? Uint8Array.from(bytes) : bytes) === recorded.readUInt32BE((page - 1) * CHECKSUM_BYTES)
        ? undefined
        : this.#mismatchText(page);
  }

  #read(pageCount: number): Buffer {
    return withFile(this.#path, (sums) => readAt(sums, HEADER_BYTES, pageCount * CHECKSUM_BYTES));
  }

  #mismatchText(page: number): string {
    return `page ${page} does not match its checksum in ${this.#path}`;
  }

  /** Computes the checksums of the whole file if they are missing or outdated. No WAL checkpoint may be running. */
  createIfOutdated(hasher = new PageHasher(this.handles.file)): void {
    if (this.#recordedSlot !== undefined) return;
    const [path, noHeader] = [this.#path, Buffer.alloc(HEADER_BYTES)];
    try {
      fs.writeFileSync(path, Buffer.concat([noHeader, hasher.finish()]), { mode: 0o600 });
      // The header makes the checksums valid, so it follows their sync.
      writeChecksums(fs, { path, wal: this.handles.wal, positions: [], checksums: new Uint8Array(0), header: noHeader });
      fs.writeFileSync(path, headerOf(nextSlotIn(this.handles.file)), { flag: 'r+' });
    } catch (error) {
      // A full disk must not keep the node from starting. The checksums stay invalid until the next attempt.
      if (!/^(ENOSPC|EDQUOT)$/.test(errorCodeOf(error))) throw error;
    }
  }

  /** Returns the update that must be durable before the WAL's current frames are checkpointed, or undefined if none is needed. */
  get update(): ChecksumUpdate | undefined {
    const { file, wal } = this.handles;
    let slot = this.#recordedSlot;
    const pages = this.handles.pendingPages();
    if (slot === undefined || pages.size === 0) return undefined;
    const bytes = Buffer.alloc(pageBytesOf(file));
    const checksums = Buffer.alloc(pages.size * CHECKSUM_BYTES);
    const positions: number[] = [];
    for (const [page, offset] of pages) {
      fs.readSync(wal, bytes, 0, bytes.length, offset);
      // The slot never decreases, so that a file whose WAL has lost frames stays damaged.
      if (page === POSITION_PAGE) slot = Math.max(slot, nextSlotInPage(bytes));
      checksums.writeUInt32BE(checksumOfPage(page, bytes), positions.length * CHECKSUM_BYTES);
      positions.push(HEADER_BYTES + (page - 1) * CHECKSUM_BYTES);
    }
    return { path: this.#path, wal, positions, checksums, header: headerOf(slot) };
  }
}

/** Describes the damage of a database file that is not in use, or returns undefined if it has none or has no checksums. */
export const damageOf = (path: string): string | undefined => {
  if (!fs.existsSync(path + SUFFIX)) return undefined;
  const db = connect(path, { readonly: true });
  let handles: DatabaseFileHandles | undefined;
  try {
    // The first read makes SQLite verify the frames of the WAL.
    const nextSlot = db.prepare('SELECT next FROM _synod').pluck().get() as number;
    if (db.pragma('journal_mode', { simple: true }) !== 'wal') return 'its header has another journal mode';
    handles = new DatabaseFileHandles(path);
    return new PageChecksums(handles).findDamage(nextSlot, db.pragma('page_count', { simple: true }) as number);
  } catch (error) {
    // A damaged schema may also lack the table, or name an unknown file format.
    if (isCorruption(error) || errorCodeOf(error) === 'SQLITE_ERROR') return (error as Error).message;
    throw error;
  } finally {
    handles?.releaseLocks();
    db.close();
    handles?.release();
  }
};
