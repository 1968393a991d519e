import { concatBytes } from '../../encoding/concat-bytes.js';

/** U+FEFF in UTF-8. Some decoders treat it as a byte order mark at the start of a string. */
const BOM = [0xef, 0xbb, 0xbf] as const;

/** Max length in bytes of a string that msgpackr decodes with its own code, which preserves the byte order mark. */
const MAX_SHORT_STRING_BYTES = 64;

/** Number of bytes that follow each MessagePack type byte from 0xc0 to 0xdf, excluding any variable-length content. */
const FIXED_BYTES_BY_TYPE = [0, 0, 0, 0, 1, 2, 4, 2, 3, 5, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 1, 2, 4, 2, 4, 2, 4] as const;

/** Size in bytes of the length prefix of binary data, extensions and strings, by MessagePack type byte. */
const PREFIX_BYTES_BY_TYPE: Readonly<Record<number, number>> = { 196: 1, 197: 2, 198: 4, 199: 1, 200: 2, 201: 4, 217: 1, 218: 2, 219: 4 };

/**
 * Doubles the leading byte order mark of every long string in MessagePack data. msgpackr strips the first mark of such a string without its
 * native add-on, but keeps it with the add-on. Replicas that differ in having the add-on would otherwise diverge.
 */
export const doubleByteOrderMarks = (bytes: Uint8Array): Uint8Array => {
  if (bytes.length <= MAX_SHORT_STRING_BYTES || !hasMark(bytes)) return bytes;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const parts: Uint8Array[] = [];
  let copiedUpTo = 0;
  // A flat scan visits every value at any depth, because the header of an array or map holds only an element count.
  for (let at = 0; at < bytes.length;) {
    const typeByte = bytes[at] as number;
    const prefixBytes = PREFIX_BYTES_BY_TYPE[typeByte] ?? 0;
    const from = at + 1 + (typeByte >= 0xc0 && typeByte < 0xe0 ? (FIXED_BYTES_BY_TYPE[typeByte - 0xc0] as number) : 0);
    // Stop scanning if the MessagePack data ends inside this value. The decoder will report the truncation.
    if (from > bytes.length) break;
    const length = typeByte >= 0xa0 && typeByte < 0xc0 ? typeByte & 0x1f : readLength(view, at + 1, prefixBytes);
    if (typeByte >= 0xd9 && typeByte <= 0xdb && length > MAX_SHORT_STRING_BYTES && isMark(bytes, from)) {
      parts.push(bytes.subarray(copiedUpTo, at), stringHeader(length + BOM.length));
      copiedUpTo = from;
    }
    at = from + length;
  }
  return parts.length === 0 ? bytes : concatBytes([...parts, bytes.subarray(copiedUpTo)]);
};

const hasMark = (bytes: Uint8Array): boolean => {
  for (let at = bytes.indexOf(BOM[0]); at >= 0; at = bytes.indexOf(BOM[0], at + 1)) if (isMark(bytes, at)) return true;
  return false;
};

const isMark = (bytes: Uint8Array, at: number): boolean => BOM.every((byte, i) => bytes[at + i] === byte);

const readLength = (view: DataView, at: number, size: number): number => {
  if (size === 0) return 0;
  return size === 1 ? view.getUint8(at) : size === 2 ? view.getUint16(at) : view.getUint32(at);
};

/** Returns the MessagePack header of a string of `length` bytes, followed by a byte order mark. */
const stringHeader = (length: number): Uint8Array => {
  const head = new Uint8Array(5 + BOM.length);
  head[0] = 0xdb;
  new DataView(head.buffer).setUint32(1, length);
  head.set(BOM, 5);
  return head;
};
