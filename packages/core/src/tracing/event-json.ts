import type { TracedEvent } from '../actor/tracer.js';
import { digestBytes } from '../encoding/digest.js';

/** The keys that come first in every line, if the event has them. The remaining keys follow in alphabetical order. */
const LEADING_KEYS = ['at', 'node', 'event', 'group', 'role', 'kind', 'from', 'to', 'message'];

/**
 * Serializes an event as one line of JSON, without the line break. Key order is fixed, so equal events produce equal lines. Bytes are
 * written as `{"bytes": length, "digest": digest}`. A value that is not plain data, such as the callback of a local call, is written as its
 * class name.
 */
export const traceLine = (event: TracedEvent): string => JSON.stringify(plain(event));

const plain = (value: unknown): unknown => {
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return { bytes: value.length, digest: digestBytes(value).toString(16).padStart(8, '0') };
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  if (value instanceof Map) return [...value].map(plain);
  if (Array.isArray(value) || value instanceof Set) return Array.from(value, plain);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return `[${value.constructor.name}]`;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1))
      .map(([key, one]) => [key, plain(one)]),
  );
};

const rank = (key: string): number => {
  const at = LEADING_KEYS.indexOf(key);
  return at === -1 ? LEADING_KEYS.length : at;
};
