/**
 * CRC-32 (IEEE 802.3, as in zlib). Measured on Node 20: for 44 bytes the tables take 0.1 µs and zlib, across the native boundary,
 * 0.27; for 16 KiB the tables take 30 µs and zlib 5. So headers go through the tables, and payloads through zlib where it exists.
 */

import { nodeProcess } from '../node-process.js';

const table = () => new Uint32Array(256);
const [t0, t1, t2, t3, t4, t5, t6, t7] = [table(), table(), table(), table(), table(), table(), table(), table()];
for (let byte = 0; byte < 256; byte++) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0xedb88320 : crc >>> 1;
  t0[byte] = crc;
}
for (let byte = 0; byte < 256; byte++) {
  let crc = t0[byte]!;
  for (const next of [t1, t2, t3, t4, t5, t6, t7]) next[byte] = crc = t0[crc & 0xff]! ^ (crc >>> 8);
}

const crc32SliceBy8 = (bytes: Uint8Array, start: number, end: number, seed: number): number => {
  let crc = ~seed;
  let at = start;
  for (; at + 8 <= end; at += 8) {
    crc ^= bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    crc =
      t7[crc & 0xff]! ^
      t6[(crc >>> 8) & 0xff]! ^
      t5[(crc >>> 16) & 0xff]! ^
      t4[crc >>> 24]! ^
      t3[bytes[at + 4]!]! ^
      t2[bytes[at + 5]!]! ^
      t1[bytes[at + 6]!]! ^
      t0[bytes[at + 7]!]!;
  }
  for (; at < end; at++) crc = t0[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
};

// Look up zlib at run time instead of importing it, because this code also runs outside Node.
const nativeCrc32 = nodeProcess()?.getBuiltinModule?.('node:zlib')?.crc32;

/** Min size in bytes for using zlib. Below it, the native call costs more than it saves. */
const MIN_NATIVE_CRC_BYTES = 128;

/** Returns the CRC-32 of `bytes[start, end)`, continuing from `seed`. */
export const crc32 = (bytes: Uint8Array, seed = 0, start = 0, end = bytes.length): number =>
  nativeCrc32 && end - start >= MIN_NATIVE_CRC_BYTES
    ? nativeCrc32(bytes.subarray(start, end), seed)
    : crc32SliceBy8(bytes, start, end, seed);
