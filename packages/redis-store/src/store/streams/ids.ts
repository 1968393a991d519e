import { hasLegacyRules } from '../behaviour-version.js';
import { type Integer, normalized, parseInteger } from '../integers.js';
import { Failure } from '../reply.js';

/**
 * The id of a stream entry: the time in ms at which it was added, and its sequence number within that millisecond. Both are unsigned 64-bit
 * integers.
 */
export interface StreamId {
  readonly ms: Integer;
  readonly seq: Integer;
}

export const BAD_ID = new Failure('ERR Invalid stream ID specified as stream command argument');

export const FIRST_ID: StreamId = { ms: 0, seq: 0 };

const MAX_UINT64 = 2n ** 64n - 1n;
const MAX_ID_CHARS = 127;

/**
 * Returns the max value of a stream id's time or sequence number: 2^64 - 1, or 2^53 - 1 for log entries with legacy behaviour
 * (`behaviour-version.ts`), which clamp larger numbers to that.
 */
const maxPart = (): Integer => (hasLegacyRules() ? Number.MAX_SAFE_INTEGER : MAX_UINT64);

const parsePart = (text: string): Integer | undefined => {
  if (hasLegacyRules()) return /^[0-9]{1,20}$/.test(text) ? Math.min(Number(text), Number.MAX_SAFE_INTEGER) : undefined;
  const signed = parseInteger(text);
  if (signed !== undefined) return signed < 0 ? undefined : signed;
  // Parse this part of the stream id as leniently as C's `strtoull`: with leading whitespace, a sign or leading zeros.
  const [, sign, digits] = /^[ \t-\r]*([+-]?)([0-9]+)$/.exec(text) ?? [];
  if (digits === undefined || BigInt(digits) > MAX_UINT64) return undefined;
  return normalized(BigInt.asUintN(64, sign === '-' ? -BigInt(digits) : BigInt(digits)));
};

/** Parses a stream id, or returns undefined if it is invalid. `defaultSeq` completes an id that has only its first part. */
export const parseId = (text: string, defaultSeq: Integer = 0): StreamId | undefined => {
  if (text.length > MAX_ID_CHARS) return undefined;
  const dash = text.indexOf('-');
  const [ms, seq] = dash < 0 ? [parsePart(text), defaultSeq] : [parsePart(text.slice(0, dash)), parsePart(text.slice(dash + 1))];
  return ms === undefined || seq === undefined ? undefined : { ms, seq };
};

export const idText = ({ ms, seq }: StreamId): string => `${ms}-${seq}`;

export const isBefore = (one: StreamId, other: StreamId): boolean => one.ms < other.ms || (one.ms === other.ms && one.seq < other.seq);

const stepPart = (part: Integer, by: 1 | -1): Integer =>
  typeof part === 'number' && part < Number.MAX_SAFE_INTEGER ? part + by : normalized(BigInt(part) + BigInt(by));

/** Returns the next possible id, or undefined after the max id. */
export const after = ({ ms, seq }: StreamId): StreamId | undefined => {
  if (seq < maxPart()) return { ms, seq: stepPart(seq, 1) };
  return ms < maxPart() ? { ms: stepPart(ms, 1), seq: 0 } : undefined;
};

const before = ({ ms, seq }: StreamId): StreamId | undefined => {
  if (seq > 0) return { ms, seq: stepPart(seq, -1) };
  return ms > 0 ? { ms: stepPart(ms, -1), seq: maxPart() } : undefined;
};

/** Parses a bound of a range: `-`, `+`, an id, or `(` and an id for an exclusive bound. */
export const parseBound = (text: string, end: 'first' | 'last'): StreamId | Failure => {
  if (text === '-') return FIRST_ID;
  if (text === '+') return { ms: maxPart(), seq: maxPart() };
  const isExclusive = text.startsWith('(');
  const id = parseId(isExclusive ? text.slice(1) : text, end === 'first' ? 0 : maxPart());
  if (id === undefined) return BAD_ID;
  const bound = isExclusive ? (end === 'first' ? after(id) : before(id)) : id;
  return bound ?? new Failure(`ERR invalid ${end === 'first' ? 'start' : 'end'} ID for the interval`);
};
