import { crc32 } from '@synod/core/internal';
import { type LogRecord, piecesOf } from '@synod/core/storage';
import { decodeRole, encodeRole } from './role-name-codec.js';

/**
 * The decoded header of a log frame. The log is a sequence of little-endian frames, each aligned to 8 bytes:
 *
 * | offset | bytes | field    | meaning                                                                           |
 * | -----: | ----: | -------- | --------------------------------------------------------------------------------- |
 * |      0 |     4 | magic    | `SYNF`                                                                            |
 * |      4 |     4 | checksum | checksum of bytes 8 to 48, seeded with the segment's salt                         |
 * |      8 |     8 | sequence | number of frames ever written before this one                                     |
 * |     16 |     8 | durable  | durable mark: all frames with a lower sequence were durable when this was written |
 * |     24 |     8 | position | position of the first record                                                      |
 * |     32 |     4 | count    | number of records; older versions wrote empty frames as marks                     |
 * |     36 |     4 | length   | payload length in bytes                                                           |
 * |     40 |     4 | payload  | checksum of the payload                                                           |
 * |     44 |     4 | previous | checksum field of the previous frame, which ties this frame to one history        |
 * |     48 |       | payload  | records, zero-padded to a multiple of 8                                           |
 *
 * A record consists of the length of its role's name (2 bytes), the length of its data (4 bytes), the name in UTF-8, and the data.
 *
 * The salt is a checksum of the node's generation and the segment number, so a frame from another node or segment fails validation.
 */
export interface FrameHeader {
  /** The log's sequence number, record position and checksum just before this frame. They must match the previous frame's `end`. */
  readonly start: LogEnd;
  /** The log's sequence number, record position and checksum just after this frame, from which the next frame must continue. */
  readonly end: LogEnd;
  readonly durable: number;
  readonly count: number;
  /** Payload length in bytes. */
  readonly length: number;
  /** The checksum of the payload. */
  readonly payload: number;
}

/** A boundary between two frames in the log. */
export interface LogEnd {
  /** Sequence number of the next frame. */
  readonly sequence: number;
  /** Position of the next record. */
  readonly position: number;
  /** Checksum of the previous frame; 0 at the start of the log. */
  readonly checksum: number;
}

export interface EncodedFrame {
  readonly bytes: Uint8Array;
  /** The log's sequence number, record position and checksum once this frame has been appended. */
  readonly end: LogEnd;
}

export const HEADER_BYTES = 48;
export const ALIGNMENT_BYTES = 8;
/** Max size in bytes of one batch. Its length is a 32-bit field, and readers load a whole frame into memory. */
export const MAX_FRAME_BYTES = 0x4000_0000;

const MAGIC = 0x464e_5953;
const RECORD_HEADER_BYTES = 6;
const utf8 = new TextEncoder();

/**
 * Returns the checksum seed for a segment. It derives from the data directory's unique id (`generation`) and the segment number, so data
 * from another directory or segment fails its checksum.
 */
export const saltOf = (generation: string, segment: number): number => crc32(utf8.encode(`${generation}/${segment}`));

export const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Writes an integer below 2^53 as a little-endian 64-bit value. */
export const setUint64 = (view: DataView, offset: number, value: number): void => {
  view.setUint32(offset, value >>> 0, true);
  view.setUint32(offset + 4, Math.floor(value / 0x1_0000_0000), true);
};

export const getUint64 = (view: DataView, offset: number): number =>
  view.getUint32(offset, true) + view.getUint32(offset + 4, true) * 0x1_0000_0000;

const aligned = (length: number): number => Math.ceil(length / ALIGNMENT_BYTES) * ALIGNMENT_BYTES;

/** Returns the size of a frame in bytes, including padding. */
export const frameBytes = (header: FrameHeader): number => aligned(HEADER_BYTES + header.length);

/** Returns the size in bytes of a frame with these records, including padding. */
export const batchBytes = (records: readonly LogRecord[]): number => {
  let length = HEADER_BYTES;
  for (const record of records) length += RECORD_HEADER_BYTES + encodeRole(record.role).length + lengthOf(record);
  return aligned(length);
};

const lengthOf = (record: LogRecord): number => piecesOf(record)?.reduce((sum, { length }) => sum + length, 0) ?? record.bytes.length;

/** Encodes records as one frame. `allocateBuffer` provides the buffer, which need not be zeroed. */
export const encodeFrame = (
  records: readonly LogRecord[],
  start: LogEnd,
  salt: number,
  allocateBuffer = (length: number): Uint8Array => new Uint8Array(length),
): EncodedFrame => {
  const frame = allocateBuffer(batchBytes(records));
  const view = viewOf(frame);
  let at = HEADER_BYTES;
  for (const record of records) {
    const name = encodeRole(record.role);
    view.setUint16(at, name.length, true);
    const header = at;
    frame.set(name, at + RECORD_HEADER_BYTES);
    at += RECORD_HEADER_BYTES + name.length;
    const start = at;
    for (const chunk of piecesOf(record) ?? [record.bytes]) {
      frame.set(chunk, at);
      at += chunk.length;
    }
    view.setUint32(header + 2, at - start, true);
  }
  frame.fill(0, at);
  view.setUint32(0, MAGIC, true);
  setUint64(view, 8, start.sequence);
  setUint64(view, 16, start.sequence);
  setUint64(view, 24, start.position);
  view.setUint32(32, records.length, true);
  view.setUint32(36, at - HEADER_BYTES, true);
  view.setUint32(40, crc32(frame, 0, HEADER_BYTES, at), true);
  view.setUint32(44, start.checksum, true);
  const checksum = crc32(frame, salt, 8, HEADER_BYTES);
  view.setUint32(4, checksum, true);
  return { bytes: frame, end: { sequence: start.sequence + 1, position: start.position + records.length, checksum } };
};

/** Decodes the frame header at `offset`, or returns undefined if there is no valid one. */
export const readHeader = (bytes: Uint8Array, view: DataView, offset: number, salt: number): FrameHeader | undefined => {
  if (offset + HEADER_BYTES > bytes.length || view.getUint32(offset, true) !== MAGIC) return undefined;
  const checksum = view.getUint32(offset + 4, true);
  if (crc32(bytes, salt, offset + 8, offset + HEADER_BYTES) !== checksum) return undefined;
  const sequence = getUint64(view, offset + 8);
  const position = getUint64(view, offset + 24);
  const count = view.getUint32(offset + 32, true);
  return {
    start: { sequence, position, checksum: view.getUint32(offset + 44, true) },
    end: { sequence: sequence + 1, position: position + count, checksum },
    durable: getUint64(view, offset + 16),
    count,
    length: view.getUint32(offset + 36, true),
    payload: view.getUint32(offset + 40, true),
  };
};

/** True if the payload after a header is complete and matches the header's checksum. */
export const isPayloadValid = (bytes: Uint8Array, offset: number, header: FrameHeader): boolean => {
  const start = offset + HEADER_BYTES;
  const end = start + header.length;
  return end <= bytes.length && crc32(bytes, 0, start, end) === header.payload;
};

/**
 * Calls the callback for each record of a valid frame, passing it as the range `bytes[start, end)`. Creating a `Uint8Array` view per record
 * would dominate the cost.
 */
export const forEachRecord = (
  bytes: Uint8Array,
  view: DataView,
  offset: number,
  header: FrameHeader,
  visit: (role: string, position: number, start: number, end: number) => void,
): void => {
  let at = offset + HEADER_BYTES;
  for (let index = 0; index < header.count; index++) {
    const name = at + RECORD_HEADER_BYTES;
    const body = name + view.getUint16(at, true);
    at = body + view.getUint32(at + 2, true);
    visit(decodeRole(bytes, name, body), header.start.position + index, body, at);
  }
};
