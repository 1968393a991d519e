import { native } from '../../encoding/native-bytes.js';
import { msgpack } from '../codec.js';
import { Entries } from '../values/entries.js';
import { kindOf } from '../values/plain-data.js';
import { childrenOf } from '../values/property-paths.js';

const codec = msgpack<unknown>();

/**
 * Copies a value through MessagePack, to reproduce how releases with log formats 1 to 6 copied initial and migrated values. Array holes
 * become `undefined`, a `Map` becomes an object, a `Set` an array, and binary data a `Buffer`. Throws if those releases could not copy the
 * value either.
 */
export const msgpackCopy = <Value>(value: Value): Value => {
  if (value instanceof Entries)
    return new Entries(new Map(Array.from(value, ([key, part]) => [msgpackCopy(key), msgpackCopy(part)]))) as Value;
  return codec.decode(codec.encode(withoutViews(value))) as Value;
};

/**
 * Replaces each multi-byte typed array in `value` by the lossy form that releases with log formats 1 to 6 wrote: `byteLength` bytes,
 * starting with the low byte of each element.
 */
const withoutViews = (value: unknown): unknown => {
  if (!contains(value, isWideView)) return value;
  if (isWideView(value as object)) {
    const bytes = new Uint8Array((value as ArrayBufferView).byteLength);
    bytes.set(value as ArrayLike<number>);
    return native(bytes);
  }
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, withoutViews);
  if (value instanceof Map) return new Map(Array.from(value, ([key, part]) => [key, withoutViews(part)]));
  const { toJSON } = value as { readonly toJSON?: unknown };
  if (typeof toJSON === 'function') return withoutViews(toJSON.call(value));
  return Object.fromEntries(Object.entries(value as object).map(([key, part]) => [key, withoutViews(part)]));
};

const isWideView = (value: object): boolean => ArrayBuffer.isView(value) && kindOf(value) !== 'Uint8Array';

/** Returns true if `msgpackCopy` would replace a part of the value with an object that lacks its methods. */
export const losesMethods = (value: unknown): boolean =>
  contains(value, (part) => part instanceof Map || part instanceof Set || isWideView(part));

const contains = (root: unknown, test: (part: object) => boolean): boolean => {
  const parts = new Set([root]);
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue;
    if (test(part)) return true;
    for (const [, inner] of childrenOf(part)) if (typeof inner === 'object') parts.add(inner);
  }
  return false;
};
