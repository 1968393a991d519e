import { Buffer } from 'node:buffer';
import { RefusedError } from '@synod/core';
import { inThisRealm, losslessData, problemOf, withLegacyTypes } from '@synod/core/internal';
import { encodedSize } from './format.js';
import { markPermanent } from './permanent-error.js';
import { isPlainObject } from './plain-object.js';
import { copyWithoutViews, targetOf } from './views.js';

/** A state, a result or a list of arguments. It is JSON if that preserves it, empty if undefined, or else `LOSSLESS_PREFIX` followed by base64. */
export type EncodedValue = string;

/** Max encoded size of an actor's state, of the arguments of a call or message, and of a result. */
export const MAX_VALUE_BYTES = 128 * 1024;
/** Size at which encoding is abandoned. Below it, errors report the exact size. */
const MAX_ENCODED_BYTES = 16 * MAX_VALUE_BYTES;
/** Max size of a migrated state, and of a value in which holes count, and a shared object counts at each occurrence. */
export const MAX_EXPANDED_BYTES = 64 * 1024 * 1024;
const MAX_JSON_DEPTH = 64;
const LOSSLESS_PREFIX = '~';

const CODECS = {
  state: losslessData('state'),
  arguments: losslessData('arguments'),
  result: losslessData('result'),
  entry: losslessData('entry'),
};

/** Known properties of a value. They let the encoder skip its checks of whether JSON preserves the value. */
export interface EncodingHint {
  /** True if JSON is certain to preserve the value. */
  readonly isJson: boolean;
  /** If false, the search for shared objects is skipped, and JSON copies any. */
  readonly mayShare: boolean;
  /** If this is false too, the search for properties that JSON would lose is skipped as well. */
  readonly mayLoseProperties: boolean;
}

export const NO_HINT: EncodingHint = { isJson: false, mayShare: true, mayLoseProperties: true };
export const UNSHARED: EncodingHint = { isJson: false, mayShare: false, mayLoseProperties: true };

/**
 * Encodes plain data, in which a `RefusedError` counts as a plain object. Throws `RefusedError`: `NOT_PLAIN_DATA` with the path, or
 * `TOO_LARGE` with the size. Encoding is abandoned above `maxWorkBytes`.
 */
export const encodeValue = (
  subject: keyof typeof CODECS,
  value: unknown,
  maxBytes = Number.POSITIVE_INFINITY,
  hint = NO_HINT,
  maxWorkBytes = MAX_ENCODED_BYTES,
): EncodedValue => {
  if (value === undefined) return '';
  if (hint.isJson || (minJsonSize(value, 0, maxWorkBytes) <= maxWorkBytes && !losesStructure(value, hint)))
    return checkSize(subject, JSON.stringify(value), maxBytes);
  try {
    return checkSize(subject, encodeLosslessly(subject, value, maxBytes, maxWorkBytes), maxBytes);
  } catch (thrown) {
    // Errors are rare in data, so they are looked for only after it has been refused.
    const plain = thrown instanceof RefusedError && thrown.code === 'NOT_PLAIN_DATA' ? withPlainErrors(value, new Map(), 0) : value;
    if (plain === value) throw thrown;
    return checkSize(subject, encodeLosslessly(subject, plain, maxBytes, maxWorkBytes), maxBytes);
  }
};

const encodeLosslessly = (subject: keyof typeof CODECS, value: unknown, maxBytes: number, maxWorkBytes: number): EncodedValue => {
  const abandoned = (bytes: number): Error => tooLargeError(subject, `more than ${bytes}`, Math.min(maxBytes, MAX_VALUE_BYTES));
  const { copy, isData, isOversized } = copyWithoutViews(value, maxWorkBytes);
  if (isOversized) throw abandoned(maxWorkBytes);
  try {
    // The copy lacks what the codec must refuse.
    return LOSSLESS_PREFIX + CODECS[subject].encode(isData ? copy : value, MAX_EXPANDED_BYTES).toBase64();
  } catch (thrown) {
    if (!(thrown instanceof RefusedError)) throw thrown;
    throw thrown.code === 'TOO_LARGE' ? abandoned(MAX_EXPANDED_BYTES) : markPermanent(thrown);
  }
};

/** Calls `encode`, which then refuses the types that a node of 0.14 cannot decode, as long as one may share the store. */
export const withTypesOf = <Result>({ usesLogFormat12 }: { readonly usesLogFormat12: boolean }, encode: () => Result): Result =>
  usesLogFormat12 ? encode() : withLegacyTypes(encode);

/** Returns `value` with a plain object in place of each `RefusedError`, or `value` itself if it has none. `seen` ends cycles. */
const withPlainErrors = (value: unknown, seen: Map<unknown, unknown>, depth: number): unknown => {
  if (typeof value !== 'object' || value === null || depth > MAX_JSON_DEPTH) return value;
  if (seen.has(value)) return seen.get(value);
  if (value instanceof RefusedError) return { ...value, message: value.message };
  const local = inThisRealm(value);
  const isCollection = local instanceof Map || local instanceof Set;
  if (!isCollection && !Array.isArray(value) && !isPlainObject(value)) return value;
  seen.set(value, value);
  const entries: [unknown, unknown][] = isCollection ? [...local.entries()] : Object.entries(value);
  const converted = entries.map(([key, item]) => [key, withPlainErrors(item, seen, depth + 1)] as [unknown, unknown]);
  if (converted.every(([, item], i) => Object.is(item, entries[i]?.[1]))) return value;
  if (isCollection) seen.set(value, local instanceof Map ? new Map(converted) : new Set(converted.map(([, item]) => item)));
  else seen.set(value, Array.isArray(value) ? Object.assign([], Object.fromEntries(converted)) : Object.fromEntries(converted));
  return seen.get(value);
};

export const checkSize = (subject: string, encoded: EncodedValue, maxBytes: number): EncodedValue => {
  // A character of JSON or base64 needs at most three bytes, so most values need no exact count.
  if (3 * encoded.length + 2 <= maxBytes || encodedSize(encoded) <= maxBytes) return encoded;
  throw tooLargeError(subject, String(encodedSize(encoded)), maxBytes);
};

const tooLargeError = (subject: string, size: string, maxBytes: number): RefusedError => {
  const error = new RefusedError(
    'TOO_LARGE',
    `${subject} of ${size} bytes, but the limit is ${maxBytes}. Spread the data over more actors`,
  );
  // Another turn may shrink a state before the next attempt.
  return subject === 'state' ? error : markPermanent(error);
};

export const isLossless = (encoded: EncodedValue): boolean => encoded[0] === LOSSLESS_PREFIX;

export const decodeValue = (encoded: EncodedValue): unknown => {
  if (encoded === '') return undefined;
  return isLossless(encoded) ? CODECS.state.decode(Buffer.from(encoded.slice(1), 'base64')) : JSON.parse(encoded);
};

const isJsonObject = (value: unknown): value is Record<string, unknown> => {
  const prototype: unknown = typeof value === 'object' ? Object.getPrototypeOf(value) : null;
  return prototype === Object.prototype || (prototype !== null && isPlainObject(value));
};

/** Returns a lower bound on the size of a value as JSON, or Infinity if JSON lacks one of its types. Stops counting above `maxSize`. */
export const minJsonSize = (value: unknown, depth: number, maxSize = MAX_ENCODED_BYTES): number => {
  if (typeof value === 'string') return 1 + value.length;
  if (value === null || typeof value === 'boolean' || (Number.isFinite(value) && !Object.is(value, -0))) return 1;
  let size = depth < MAX_JSON_DEPTH ? 1 : Number.POSITIVE_INFINITY;
  if (Array.isArray(value)) for (let i = 0; i < value.length && size <= maxSize; i++) size += minJsonSize(value[i], depth + 1, maxSize);
  else if (!isJsonObject(value)) return Number.POSITIVE_INFINITY;
  else
    for (const key in value) {
      if (size > maxSize) return Number.POSITIVE_INFINITY;
      size += key.length + minJsonSize(value[key], depth + 1, maxSize);
    }
  return size > maxSize ? Number.POSITIVE_INFINITY : size;
};

/** Returns true if JSON would lose a property within a value, or copy a shared object. `minJsonSize` must have accepted the value. */
const losesStructure = (root: unknown, hint: EncodingHint): boolean => {
  if (typeof root !== 'object' || root === null) return false;
  const { mayShare } = hint;
  return (mayShare || hint.mayLoseProperties) && losesStructureWithin(root, mayShare, undefined);
};

const losesStructureWithin = (value: object, mayShare: boolean, seen: Set<object> | undefined): boolean => {
  const object = targetOf(value) ?? value;
  if (seen?.has(object) || hasNonJsonProperty(object)) return true;
  seen?.add(object);
  for (const item of Array.isArray(object) ? object : Object.values(object))
    if (typeof item === 'object' && item !== null && losesStructureWithin(item, mayShare, mayShare ? (seen ??= new Set()) : undefined))
      return true;
  return false;
};

/** JSON omits symbol keys and the properties of an array, such as the groups of a match, and calls even a hidden `toJSON`. */
export const hasNonJsonProperty = (object: object): boolean =>
  problemOf(object) !== undefined ||
  typeof (object as { toJSON?: unknown }).toJSON === 'function' ||
  (Array.isArray(object) && Object.hasOwn(object, 'index'));
