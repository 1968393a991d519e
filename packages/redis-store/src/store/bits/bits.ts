import { hasLegacyRules } from '../behaviour-version.js';
import { parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_VALUE_BYTES } from '../limits.js';
import type { StringView } from '../paged-string.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR, VALUE_TOO_LARGE, type Words } from '../reply.js';
import { overwrite } from '../string-ranges.js';
import { chargeBytes } from '../work-counter.js';
import { limitWork } from '../work-limit.js';

export const BAD_OFFSET = new Failure('ERR bit offset is not an integer or out of range');
const BAD_BIT = new Failure('ERR bit is not an integer or out of range');

/** Parses a bit offset that is given in units of `width` bits. Bit 0 is the most significant bit of the first byte. */
export const offsetOf = (text: string, width = 1): number | undefined => {
  const offset = Number(parseInteger(text)) * width;
  return offset >= 0 && offset < 2 ** 32 ? offset : undefined;
};

const bitAt = (value: string, offset: number): 0 | 1 => ((value.charCodeAt(offset >> 3) >> (7 - (offset & 7))) & 1) as 0 | 1;

/** Returns the byte of a bitmap that contains the bit at `offset`, or a zero byte if that is past the bitmap's end. */
const byteAt = (value: StringView, offset: number): string => value.slice(offset >>> 3, (offset >>> 3) + 1) || '\0';

export const getbit = (keys: Keyspace, [key, at]: Words): Reply => {
  const offset = offsetOf(at!);
  if (offset === undefined) return BAD_OFFSET;
  const value = keys.string(key!)?.value ?? '';
  return bitAt(byteAt(value, offset), offset & 7);
};

/** `SETBIT key offset 0|1`. Pads the value with zero bytes if needed, and returns the previous bit. */
export const setbit = (keys: Keyspace, [key, at, bit]: Words): Reply => {
  const offset = offsetOf(at!);
  if (offset === undefined) return BAD_OFFSET;
  if (bit !== '0' && bit !== '1') return BAD_BIT;
  const entry = keys.string(key!);
  const byteIndex = Math.floor(offset / 8);
  if (byteIndex >= MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
  const mask = 128 >> (offset & 7);
  const byte = byteAt(entry?.value ?? '', offset).charCodeAt(0);
  overwrite(keys, key!, entry, byteIndex, String.fromCharCode(bit === '1' ? byte | mask : byte & ~mask));
  return byte & mask ? 1 : 0;
};

interface Range {
  readonly from: number;
  readonly to: number;
}

/** Parses an inclusive range into bit offsets. Negative indexes count from the end. The unit is bytes unless BIT is given. */
const rangeIn = (value: StringView, first: string, last: string, unit: string | undefined, isCounting: boolean): Range | Failure => {
  if (unit !== undefined && !/^(BYTE|BIT)$/i.test(unit)) return SYNTAX_ERROR;
  const [start, end] = [parseInteger(first), parseInteger(last)];
  if (start === undefined || end === undefined) return NOT_AN_INTEGER;
  const width = /^BIT$/i.test(unit ?? '') ? 1 : 8;
  const size = (8 * value.length) / width;
  if (start < 0 && end < 0 && start > end && (isCounting || hasLegacyRules())) return { from: 0, to: 0 };
  const resolveIndex = (index: number | bigint): number => Math.max(0, Number(index) + (index < 0 ? size : 0));
  return { from: resolveIndex(start) * width, to: (Math.min(size - 1, resolveIndex(end)) + 1) * width };
};

/** Returns the bytes that contain a bit range, and the range relative to the first of them. */
const bytesOf = (value: StringView, { from, to }: Range): Range & { readonly bytes: string } => {
  if (from >= to) return { bytes: '', from: 0, to: 0 };
  const bytes = value.slice(from >> 3, (to + 7) >> 3);
  chargeBytes(bytes.length);
  return { bytes, from: from & 7, to: to - (from & ~7) };
};

/** `BITCOUNT key [first last [BYTE|BIT]]`. */
export const bitcount = (keys: Keyspace, [key, first, last, unit, ...rest]: Words): Reply => {
  const value = keys.string(key!)?.value;
  if (value === undefined) return 0;
  if (rest.length > 0 || (first !== undefined && last === undefined)) return SYNTAX_ERROR;
  const range = rangeIn(value, first ?? '0', last ?? '-1', unit, true);
  if (range instanceof Failure) return range;
  const { bytes, from, to } = bytesOf(value, range);
  let count = 0;
  for (let at = from; at < to;) {
    const isWhole = (at & 7) === 0 && at + 8 <= to;
    count += isWhole ? POPCOUNT[bytes.charCodeAt(at >> 3)]! : bitAt(bytes, at);
    at += isWhole ? 8 : 1;
  }
  return count;
};
/** Popcount table: the number of 1 bits in each byte value. */
const POPCOUNT = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll('0', '').length);

/**
 * `BITPOS key 0|1 [first [last [BYTE|BIT]]]`. Returns the offset of the first matching bit. Without `last`, the value is treated as padded
 * with zeros.
 */
export const bitpos = (keys: Keyspace, [key, bit, first, last, unit, ...rest]: Words): Reply => {
  if (parseInteger(bit!) === undefined) return NOT_AN_INTEGER;
  if (bit !== '0' && bit !== '1') return new Failure('ERR The bit argument must be 1 or 0.');
  const wanted = Number(bit);
  const value = keys.string(key!)?.value;
  if (value === undefined) return wanted === 0 ? 0 : -1;
  if (rest.length > 0) return SYNTAX_ERROR;
  const range = rangeIn(value, first ?? '0', last ?? '-1', unit, false);
  if (range instanceof Failure) return range;
  const { bytes, from, to } = bytesOf(value, range);
  for (let at = from; at < to;) {
    // Skip whole bytes that do not contain the wanted bit.
    if ((at & 7) === 0 && bytes.charCodeAt(at >> 3) === (wanted === 1 ? 0 : 255)) at += 8;
    else if (bitAt(bytes, at) === wanted) return range.from - from + at;
    else at++;
  }
  return wanted === 0 && last === undefined && range.from < range.to ? 8 * value.length : -1;
};

const OPERATIONS: Readonly<Record<string, (one: number, other: number) => number>> = {
  AND: (one, other) => one & other,
  OR: (one, other) => one | other,
  XOR: (one, other) => one ^ other,
};

/** `BITOP AND|OR|XOR|NOT to key …`. Shorter values are padded with zeros. Returns the length of the result. */
export const bitop = (keys: Keyspace, [word, to, ...names]: Words): Reply => {
  const name = word!.toUpperCase();
  const operate = OPERATIONS[name];
  if (operate === undefined && name !== 'NOT') return SYNTAX_ERROR;
  if (name === 'NOT' && names.length !== 1) return new Failure('ERR BITOP NOT must be called with a single source key.');
  const values = names.map((key) => keys.string(key)?.value ?? '');
  const length = values.reduce((max, value) => Math.max(max, value.length), 0);
  if (length === 0) {
    keys.delete(to!);
    return 0;
  }
  limitWork({ size: values.length, bytes: length * values.length });
  chargeBytes(length * values.length);
  const [result, operand] = [Buffer.alloc(length), Buffer.alloc(length)];
  result.write(values[0]!.slice(), 'latin1');
  if (operate === undefined) for (let i = 0; i < length; i++) result[i] = ~result[i]!;
  else
    for (const value of values.slice(1)) {
      operand.fill(0, operand.write(value.slice(), 'latin1'));
      for (let i = 0; i < length; i++) result[i] = operate(result[i]!, operand[i]!);
    }
  keys.set(to!, result.toString('latin1'));
  return length;
};
