import { Buffer } from 'node:buffer';
import { isTemporal } from '@synod/core/internal';

/** Plain data as JSON. A value that JSON would alter is an object whose first key starts with `$`. */
export type JsonValue = null | boolean | number | string | readonly JsonValue[] | { readonly [key: string]: JsonValue };

/** Converts a decoded state, argument, result or entry without loss. */
export const toJsonValue = (value: unknown): JsonValue => {
  if (value === undefined) return { $undefined: true };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (Object.is(value, -0)) return { $number: '-0' };
  if (typeof value === 'number' && !Number.isFinite(value)) return { $number: String(value) };
  if (typeof value !== 'object' || value === null) return value as JsonValue;
  if (Array.isArray(value)) return Array.from(value, toJsonValue);
  if (value instanceof Map) return { $map: Array.from(value, toJsonValue) };
  if (value instanceof Set) return { $set: Array.from(value, toJsonValue) };
  if (value instanceof Date) return { $date: value.toJSON() };
  if (isTemporal(value)) return { $temporal: String(value), type: value.constructor.name };
  if (value instanceof ArrayBuffer) return { $bytes: Buffer.from(value).toString('base64'), type: 'ArrayBuffer' };
  if (ArrayBuffer.isView(value))
    return { $bytes: Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64'), type: value.constructor.name };
  const fields = Object.entries(value).map(([key, field]) => [key, toJsonValue(field)] as const);
  return fields.some(([key]) => key.startsWith('$')) ? { $object: Object.fromEntries(fields) } : Object.fromEntries(fields);
};
