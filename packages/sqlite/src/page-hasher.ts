import { readSync } from 'node:fs';
import { crc32 } from '@synod/core/internal';

export const CHECKSUM_BYTES = 4;
/** A multiple of every page size. */
const READ_BYTES = 1024 * 1024;
/** The ranges of the first page that change without any data: the change counters, and the version of the last writer. */
const VOLATILE_HEADER_RANGES = [
  [24, 28],
  [92, 100],
] as const;

/**
 * Returns the checksum of a page, and may modify `bytes`. A page of zeros has the checksum 0, so that a page that SQLite never writes
 * matches an entry that was never written.
 */
export const checksumOfPage = (page: number, bytes: Uint8Array): number => {
  if (page === 1) for (const [start, end] of VOLATILE_HEADER_RANGES) bytes.fill(0, start, end);
  return ~crc32(bytes, 0xffff_ffff) >>> 0;
};

/** Computes the checksums of the pages in a database file, which may still be growing. It ignores the WAL. */
export class PageHasher {
  readonly #checksums: Buffer[] = [];
  readonly #buffer = Buffer.allocUnsafe(READ_BYTES);
  #position = 0;

  constructor(private readonly file: number) {}

  /** Hashes the whole blocks of 1 MiB that the first `fileBytes` bytes of the file complete. */
  advance(fileBytes: number): void {
    while (this.#position + READ_BYTES <= fileBytes && this.#hashBlock());
  }

  /** Hashes the rest of the file, and returns the checksums of all its pages. */
  finish(): Buffer {
    while (this.#hashBlock());
    const checksums = Buffer.concat(this.#checksums);
    // SQLite rewrites the first page when it opens a copy of an in-memory database, which may have happened since that page was hashed.
    const read = readSync(this.file, this.#buffer, 0, pageBytesOf(this.file), 0);
    if (checksums.length > 0) checksums.writeUInt32BE(checksumOfPage(1, this.#buffer.subarray(0, read)));
    return checksums;
  }

  /** Returns false at the end of the file. */
  #hashBlock(): boolean {
    const pageBytes = pageBytesOf(this.file);
    const pages = Math.floor(readSync(this.file, this.#buffer, 0, READ_BYTES, this.#position) / pageBytes);
    const checksums = Buffer.allocUnsafe(pages * CHECKSUM_BYTES);
    for (let i = 0; i < pages; i++) {
      const bytes = this.#buffer.subarray(i * pageBytes, (i + 1) * pageBytes);
      checksums.writeUInt32BE(checksumOfPage(this.#position / pageBytes + i + 1, bytes), i * CHECKSUM_BYTES);
    }
    this.#checksums.push(checksums);
    this.#position += pages * pageBytes;
    return pages > 0;
  }
}

/** Returns the page size in a database file's header, which encodes 65,536 as 1. (https://www.sqlite.org/fileformat2.html#page_size) */
export const pageBytesOf = (file: number): number => {
  const field = Buffer.alloc(2);
  readSync(file, field, 0, field.length, 16);
  return field.readUInt16BE() < 512 ? 65_536 : field.readUInt16BE();
};
