import { closeSync, openSync, readSync } from 'node:fs';
import { connect } from './driver.js';
import type { OpenFile } from './open-file.js';
import { ReadAhead } from './read-ahead.js';

const PIECE_BYTES = 64 * 1024;
/** Of a WAL, and of each page in it. (https://www.sqlite.org/fileformat2.html#walformat) */
const WAL_HEADER = 32;
const FRAME_HEADER = 24;

/**
 * The pages of a database as they are now, while others go on writing. As long as `reader` reads, SQLite moves nothing newer from the WAL to the file, and does
 * not begin the WAL anew unless all of it was moved before.
 */
export const pagesOf = (opened: OpenFile): Iterable<Uint8Array> => {
  const { path } = opened;
  opened.use();
  const reader = connect(path, { readonly: true });
  reader.exec('BEGIN');
  reader.prepare('SELECT next FROM _synod').get();
  // Only now: if the thread had moved the rest in between, the reader would not keep these frames from being overwritten.
  const { count: frames, moved } = opened.frames;
  const size = reader.pragma('page_size', { simple: true }) as number;
  const count = reader.pragma('page_count', { simple: true }) as number;
  /** Where in the WAL the newest content of a page is, if it is not in the file. */
  const inWal = new Map<number, number>();
  // A page that is only in frames before these is in the file.
  for (const [frame, page] of opened.pagesOfFrames(moved, frames))
    inWal.set(page, WAL_HEADER + frame * (FRAME_HEADER + size) + FRAME_HEADER);
  const wal = openSync(`${path}-wal`, 'r');
  const some = Math.max(1, Math.floor(PIECE_BYTES / size));
  return (function* () {
    const file = new ReadAhead(opened, count * size);
    try {
      for (let first = 1; first <= count; first += some) {
        const piece = file.take(Math.min(some, count - first + 1) * size);
        for (let i = 0; i * size < piece.length; i++) {
          const at = inWal.get(first + i);
          if (at !== undefined) readSync(wal, piece, i * size, size, at);
        }
        yield piece;
      }
    } finally {
      reader.close();
      closeSync(wal);
      opened.release();
    }
  })();
};
