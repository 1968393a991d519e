import { ALIGNMENT_BYTES, type FrameHeader, isPayloadValid, type LogEnd, readHeader, viewOf } from './frame.js';

/** Undefined in a browser. */
const { Buffer } = globalThis as { readonly Buffer?: { compare(a: Uint8Array, b: Uint8Array): number } };
const ZERO_BLOCK = new Uint8Array(16 << 10);

/** Returns the header of the log frame at `offset` in a segment, or undefined unless both its header and its payload are valid. */
export const findFrame = (bytes: Uint8Array, view: DataView, offset: number, salt: number): FrameHeader | undefined => {
  const header = readHeader(bytes, view, offset, salt);
  return header && isPayloadValid(bytes, offset, header) ? header : undefined;
};

/** Returns the point in the log at which a segment begins, read from its first frame. Undefined if that frame is invalid. */
export const segmentStartOf = ({ bytes, salt }: { bytes: Uint8Array; salt: number }): LogEnd | undefined =>
  findFrame(bytes, viewOf(bytes), 0, salt)?.start;

/**
 * Returns the largest `durable` field of any valid frame header at or after offset `from`, or 0 if there is none. All frames with a lower
 * sequence number were once durable.
 */
export const maxDurableMark = (bytes: Uint8Array, from: number, salt: number): number => {
  const view = viewOf(bytes);
  const end = lastNonZero(bytes, from);
  let largest = 0;
  for (let offset = from; offset < end; offset += ALIGNMENT_BYTES) {
    largest = Math.max(largest, readHeader(bytes, view, offset, salt)?.durable ?? 0);
  }
  return largest;
};

/** Returns the offset just past the last nonzero byte at or after `from`, or `from` if there is none. */
export const lastNonZero = (bytes: Uint8Array, from: number): number => {
  let end = bytes.length;
  // A segment can end in megabytes of zeros, so skip whole blocks natively.
  while (end - ZERO_BLOCK.length >= from && Buffer?.compare(bytes.subarray(end - ZERO_BLOCK.length, end), ZERO_BLOCK) === 0)
    end -= ZERO_BLOCK.length;
  while (end > from && bytes[end - 1] === 0) end--;
  return Math.max(end, from);
};
