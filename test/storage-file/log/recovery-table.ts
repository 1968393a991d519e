import { crc32 } from '@synod/core/internal';
import type { LogRecord } from '@synod/core/storage';
import {
  type EncodedFrame,
  encodeFrame,
  frameBytes,
  HEADER_BYTES,
  type LogEnd,
  readHeader,
  saltOf,
  viewOf,
} from '../../../packages/storage-file/src/log/frame.js';
import { MemoryDisk } from '../memory-disk.js';
import { now, record, SEGMENT_BYTES, segment, storageOn } from '../support.js';

/** Pads a record so that its frame fills a quarter of a segment. */
export const long = (name: string): string => name.padEnd(170, '.');
export const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i'];

/** Returns the disk after a power failure that came before the manifest recorded these acknowledged batches. */
export const diskAfter = (...batches: string[][]): MemoryDisk => {
  const disk = new MemoryDisk();
  const { open, append } = storageOn(disk);
  open();
  for (const batch of batches) append(...batch.map(long));
  return disk.afterCrash(() => true);
};

/** Returns the disk after a power failure that came after the manifest recorded these batches. */
export const diskAtRest = (...batches: string[][]): MemoryDisk => {
  const disk = new MemoryDisk();
  const { open, append, idle } = storageOn(disk);
  open();
  for (const batch of batches) append(...batch.map(long));
  idle();
  return disk.afterCrash(() => false);
};

export const single = (count: number): string[][] => NAMES.slice(0, count).map((name) => [name]);

interface Frame {
  readonly offset: number;
  readonly size: number;
  readonly start: LogEnd;
  readonly end: LogEnd;
}

const framesOf = (disk: MemoryDisk, number: number): Frame[] => {
  const bytes = disk.contents(segment(number));
  const frames: Frame[] = [];
  for (let offset = 0; ;) {
    const header = readHeader(bytes, viewOf(bytes), offset, saltOf('first', number));
    if (!header) return frames;
    frames.push({ offset, size: frameBytes(header), start: header.start, end: header.end });
    offset += frameBytes(header);
  }
};

export const frameAt = (disk: MemoryDisk, number: number, index: number): Frame => framesOf(disk, number).at(index) as Frame;

/** Encodes a frame as older releases did. They wrote empty marker frames, and a batch could reach the disk before the preceding marker. */
export const oldFrame = (records: readonly LogRecord[], start: LogEnd, durable: number, salt: number): EncodedFrame => {
  const { bytes, end } = encodeFrame(records, start, salt);
  const view = viewOf(bytes);
  view.setUint32(16, durable, true);
  const checksum = crc32(bytes, salt, 8, HEADER_BYTES);
  view.setUint32(4, checksum, true);
  return { bytes, end: { ...end, checksum } };
};

const overwrite = (disk: MemoryDisk, number: number, offset: number, bytes: Uint8Array): void => {
  const image = disk.contents(segment(number)).slice();
  image.set(bytes, offset);
  disk.put(segment(number), image);
};

export const flipBit = (disk: MemoryDisk, number: number, offset: number): void =>
  overwrite(disk, number, offset, Uint8Array.of((disk.contents(segment(number))[offset] as number) ^ 0x10));

const erase = (disk: MemoryDisk, number: number, { offset, size }: Frame): void => overwrite(disk, number, offset, new Uint8Array(size));

interface Row {
  readonly row: string;
  readonly arrange: () => MemoryDisk;
  /** The number of recovered records, or the location that the error names. */
  readonly found: number | { readonly file: string; readonly offset: number | 'missing' };
  readonly warns?: { readonly file: string; readonly offset: number };
}

export const QUARTER = frameAt(diskAfter(['a']), 1, 0).size;

export const table: readonly Row[] = [
  { row: '1 and 3: an intact log is recovered completely', arrange: () => diskAfter(...single(3)), found: 3 },
  {
    row: '2: a frame in the position of another is refused',
    arrange: () => {
      const disk = diskAfter(...single(3));
      const { offset, size } = frameAt(disk, 1, 0);
      overwrite(disk, 1, frameAt(disk, 1, 2).offset, disk.contents(segment(1)).slice(offset, offset + size));
      return disk;
    },
    found: { file: segment(1), offset: 2 * QUARTER },
  },
  {
    row: '2: a valid frame with the right sequence number from another history is refused',
    arrange: () => {
      const disk = diskAfter(...single(2));
      const last = frameAt(disk, 1, -1);
      const foreign = { ...last.end, checksum: last.end.checksum ^ 1 };
      overwrite(disk, 1, last.offset + last.size, encodeFrame([record('x')], foreign, saltOf('first', 1)).bytes);
      return disk;
    },
    found: { file: segment(1), offset: 2 * QUARTER },
  },
  { row: '4: the log continues in the next segment', arrange: () => diskAfter(...single(9)), found: 9 },
  {
    row: '5: a corrupt batch is refused if a later frame marks it as durable',
    arrange: () => {
      const disk = diskAfter(...single(3));
      flipBit(disk, 1, frameAt(disk, 1, 1).offset + 100);
      return disk;
    },
    found: { file: segment(1), offset: QUARTER },
  },
  {
    row: '5: a corrupt header is refused if a later frame marks its batch as durable',
    arrange: () => {
      const disk = diskAfter(...single(3));
      flipBit(disk, 1, frameAt(disk, 1, 1).offset + 20);
      return disk;
    },
    found: { file: segment(1), offset: QUARTER },
  },
  {
    row: '5: a zeroed batch is refused if a later frame exists',
    arrange: () => {
      const disk = diskAfter(...single(3));
      erase(disk, 1, frameAt(disk, 1, 0));
      return disk;
    },
    found: { file: segment(1), offset: 0 },
  },
  {
    row: '5: a corrupt last batch is refused once the manifest has recorded it',
    arrange: () => {
      const disk = diskAtRest(...single(2));
      flipBit(disk, 1, QUARTER + 60);
      return disk;
    },
    found: { file: segment(1), offset: QUARTER },
  },
  {
    row: '5: a zeroed end of the log is refused once the manifest has recorded its batches',
    arrange: () => {
      const disk = diskAtRest(['a'], ['b'], ['c']);
      overwrite(disk, 1, QUARTER, new Uint8Array(SEGMENT_BYTES - QUARTER));
      return disk;
    },
    found: { file: segment(1), offset: QUARTER },
  },
  {
    row: '5: a zeroed last batch of a segment is refused if the log continues in the next segment',
    arrange: () => {
      const disk = diskAfter(...single(5));
      erase(disk, 1, frameAt(disk, 1, -1));
      return disk;
    },
    found: { file: segment(1), offset: 3 * QUARTER },
  },
  {
    row: '5: corruption in the middle of a sealed segment is refused',
    arrange: () => {
      const disk = diskAfter(...single(9));
      flipBit(disk, 1, frameAt(disk, 1, 1).offset + 50);
      return disk;
    },
    found: { file: segment(1), offset: QUARTER },
  },
  {
    row: '5: if two segments are corrupt, the error names the first',
    arrange: () => {
      const disk = diskAfter(...single(5));
      disk.delete(segment(3));
      flipBit(disk, 1, frameAt(disk, 1, 2).offset + 60);
      flipBit(disk, 2, 10);
      return disk;
    },
    found: { file: segment(1), offset: 2 * QUARTER },
  },
  {
    row: '5: a corrupt first batch of a segment is refused if a later frame follows it',
    arrange: () => {
      const disk = diskAfter(...single(6));
      disk.delete(segment(3));
      flipBit(disk, 2, 10);
      return disk;
    },
    found: { file: segment(2), offset: 0 },
  },
  {
    row: '6: garbage at the end of a sealed segment is refused',
    arrange: () => {
      const disk = diskAfter(...single(5));
      overwrite(disk, 1, SEGMENT_BYTES - 8, Uint8Array.of(1, 2, 3));
      return disk;
    },
    found: { file: segment(1), offset: 4 * QUARTER },
  },
  {
    row: '6: a corrupt end of a segment is refused even if the next segment starts with a corrupt frame',
    arrange: () => {
      const disk = diskAfter(...single(5));
      disk.delete(segment(3));
      flipBit(disk, 1, frameAt(disk, 1, -1).offset + 60);
      flipBit(disk, 2, 10);
      return disk;
    },
    found: { file: segment(1), offset: 3 * QUARTER },
  },
  {
    row: '7: a corrupt single batch in a segment is refused if the next segment was preallocated',
    arrange: () => {
      const disk = diskAfter(...single(5));
      flipBit(disk, 2, 60);
      return disk;
    },
    found: { file: segment(2), offset: 0 },
  },
  {
    row: '8: a corrupt first batch is refused if the earlier segments were deleted',
    arrange: () => {
      const disk = new MemoryDisk();
      const { storage, open, append } = storageOn(disk);
      open();
      for (const name of NAMES.slice(0, 5)) append(long(name));
      now(storage.checkpoint('counters/acceptor', 4, []));
      const after = disk.afterCrash(() => false);
      after.delete(segment(3));
      flipBit(after, 2, 60);
      return after;
    },
    found: { file: segment(2), offset: 0 },
  },
  {
    row: '9: a last batch with a torn payload is truncated',
    arrange: () => {
      const disk = diskAfter(...single(3));
      flipBit(disk, 1, frameAt(disk, 1, 2).offset + 60);
      return disk;
    },
    found: 2,
    warns: { file: segment(1), offset: 2 * QUARTER },
  },
  {
    row: '9: a last batch with a torn header is truncated',
    arrange: () => {
      const disk = diskAfter(...single(3));
      flipBit(disk, 1, frameAt(disk, 1, 2).offset + 6);
      return disk;
    },
    found: 2,
    warns: { file: segment(1), offset: 2 * QUARTER },
  },
  {
    row: '9: a torn first batch of the log is truncated',
    arrange: () => {
      const disk = diskAfter(...single(1));
      flipBit(disk, 1, 70);
      return disk;
    },
    found: 0,
    warns: { file: segment(1), offset: 0 },
  },
  {
    row: '9: a torn first batch of a new segment is truncated',
    arrange: () => {
      const disk = diskAfter(...single(5));
      disk.delete(segment(3));
      flipBit(disk, 2, 60);
      return disk;
    },
    found: 4,
    warns: { file: segment(2), offset: 0 },
  },
  {
    row: '9: a corrupt frame is truncated with the valid frames after it, if none marks it as durable',
    arrange: () => {
      const disk = diskAfter(...single(1));
      const { offset, size, end } = frameAt(disk, 1, 0);
      const mark = oldFrame([], end, 1, saltOf('first', 1));
      const batch = oldFrame([record('never acknowledged')], mark.end, 1, saltOf('first', 1));
      overwrite(disk, 1, offset + size, mark.bytes);
      overwrite(disk, 1, offset + size + mark.bytes.length, batch.bytes);
      flipBit(disk, 1, offset + size + 12);
      return disk;
    },
    found: 1,
    warns: { file: segment(1), offset: QUARTER },
  },
  {
    row: '1: a batch that reached the disk before the preceding marker frame is recovered',
    arrange: () => {
      const disk = diskAfter(...single(1));
      const { offset, size, end } = frameAt(disk, 1, 0);
      const mark = oldFrame([], end, 1, saltOf('first', 1));
      const batch = oldFrame([record(long('b'))], mark.end, 1, saltOf('first', 1));
      overwrite(disk, 1, offset + size, mark.bytes);
      overwrite(disk, 1, offset + size + mark.bytes.length, batch.bytes);
      return disk;
    },
    found: 2,
  },
  {
    row: 'for missing files: a missing segment in the middle of the log is refused',
    arrange: () => {
      const disk = diskAfter(...single(9));
      disk.delete(segment(2));
      return disk;
    },
    found: { file: segment(2), offset: 'missing' },
  },
  {
    row: 'for missing files: a missing first segment is refused',
    arrange: () => {
      const disk = diskAfter(...single(9));
      disk.delete(segment(1));
      return disk;
    },
    found: { file: segment(1), offset: 'missing' },
  },
  {
    row: 'for missing files: a missing last segment is refused, even if the preallocated one is missing too',
    arrange: () => {
      const disk = diskAtRest(...single(5));
      for (const number of [2, 3]) disk.delete(segment(number));
      return disk;
    },
    found: { file: segment(1), offset: 4 * QUARTER },
  },
  {
    row: 'for missing files: a missing segment before the preallocated one is refused',
    arrange: () => {
      const disk = diskAfter(...single(5));
      disk.delete(segment(2));
      return disk;
    },
    found: { file: segment(2), offset: 'missing' },
  },
];
