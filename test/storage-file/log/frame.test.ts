import { expect, test } from 'vitest';
import { encodeFrame, frameBytes, type LogEnd, readHeader, saltOf, viewOf } from '../../../packages/storage-file/src/log/frame.js';
import { encodeGap, readGap } from '../../../packages/storage-file/src/log/gap-marker.js';
import { findFrame, maxDurableMark } from '../../../packages/storage-file/src/log/segment-scan.js';
import { record } from '../support.js';

const SALT = saltOf('first', 2);
/** Both counters need more than 32 bits. */
const START: LogEnd = { sequence: 2 ** 32 + 5, position: 2 ** 45 + 2 ** 31, checksum: 0xffff_fffe };

const frameIn = (bytes: Uint8Array, salt = SALT) => findFrame(bytes, viewOf(bytes), 0, salt);

test('a frame keeps counters above 2^32, and advances them by one frame and by its records', () => {
  const { bytes, end } = encodeFrame([record('a'), record('b'), record('c')], START, SALT);
  expect(end).toMatchObject({ sequence: START.sequence + 1, position: START.position + 3 });
  expect(frameIn(bytes)).toMatchObject({ start: START, end, durable: START.sequence, count: 3 });
});

test('a frame is invalid in another segment, and in the directory of another node', () => {
  const { bytes } = encodeFrame([record('a')], START, SALT);
  expect([frameIn(bytes, saltOf('first', 3)), frameIn(bytes, saltOf('second', 2))]).toEqual([undefined, undefined]);
});

test('a frame of any length is padded with zeros to 8 bytes, and is valid if the file ends with its payload', () => {
  for (let length = 0; length < 9; length++) {
    const { bytes } = encodeFrame([record('x'.repeat(length), 'r')], START, SALT, (size) => new Uint8Array(size).fill(0xff));
    const end = 48 + 6 + 1 + length;
    const header = frameIn(bytes.slice(0, end));
    expect([bytes.length, header && frameBytes(header)]).toEqual(Array(2).fill(Math.ceil(end / 8) * 8));
    expect(bytes.subarray(end).every((byte) => byte === 0)).toBe(true);
    expect(frameIn(bytes.slice(0, end - 1))).toBeUndefined();
  }
});

test('a header is valid if the file ends with it, and invalid if any of its bytes is wrong or missing', () => {
  const header = encodeFrame([record('a')], START, SALT).bytes.slice(0, 48);
  const isValid = (bytes: Uint8Array): boolean => readHeader(bytes, viewOf(bytes), 0, SALT) !== undefined;
  expect(isValid(header)).toBe(true);
  for (let at = 0; at < header.length; at++)
    expect([isValid(header.map((byte, i) => (i === at ? byte ^ 1 : byte))), isValid(header.slice(0, at))], `byte ${at}`).toEqual([
      false,
      false,
    ]);
});

test('maxDurableMark finds the highest mark at any aligned offset, even before a lower one', () => {
  const frame = (sequence: number): Uint8Array => encodeFrame([record('a')], { ...START, sequence }, SALT).bytes;
  for (const offset of [0, 8, 24]) {
    const bytes = new Uint8Array(512);
    bytes.set(frame(9), offset);
    bytes.set(frame(4), 256);
    expect([0, offset, offset + 8, 264].map((from) => maxDurableMark(bytes, from, SALT))).toEqual([9, 9, 4, 0]);
  }
});

test('a gap marker keeps both ends of the gap, and is invalid in another segment or with trailing bytes', () => {
  const gap = { start: START, end: { sequence: 2 ** 33, position: 2 ** 46, checksum: 7 }, next: 2 ** 32 + 1 };
  const bytes = encodeGap(gap, SALT);
  expect(readGap(bytes, SALT)).toEqual(gap);
  expect([readGap(bytes, saltOf('first', 3)), readGap(Uint8Array.of(...bytes, 0), SALT)]).toEqual([undefined, undefined]);
});
