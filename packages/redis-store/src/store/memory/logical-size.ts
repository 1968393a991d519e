import type { Collection } from '../collections/collection.js';

/**
 * Logical sizes: estimates of the memory that data occupies, in bytes. They depend only on the data, never on how a replica stores it, so
 * all replicas agree on them. They decide the results of commands, so changing a number here needs a new log format.
 */

/** The overhead of each item in bytes, in addition to its strings. */
export const OVERHEAD_BYTES = {
  stringKey: 64,
  collectionKey: 512,
  /** An element of a list, a page of a long string, or a name or value in a stream entry. */
  element: 40,
  /** A field of a hash, or a member of a set or sorted set. */
  member: 200,
  /** An entry of a stream, an unacknowledged entry, or a consumer. */
  streamItem: 176,
  consumerGroup: 768,
} as const;

/** Strings with a size in this range, in bytes, occupy V8's heap. Shorter ones are in the `StringArena`, and Node allocates longer ones. */
const HEAP_STRING_BYTES = { above: 16 << 10, below: 1_000_000 };

export const sizeOfString = (keyLength: number, valueLength: number): number => OVERHEAD_BYTES.stringKey + keyLength + valueLength;

export const sizeOfValue = (key: string, value: string | Collection): number =>
  typeof value === 'string' ? sizeOfString(key.length, value.length) : OVERHEAD_BYTES.collectionKey + key.length + value.logicalBytes;

/** True if a string key of this logical size counts against the limit of V8's heap, as all collections do. */
export const isHeapString = (logicalBytes: number): boolean =>
  logicalBytes - OVERHEAD_BYTES.stringKey > HEAP_STRING_BYTES.above && logicalBytes < HEAP_STRING_BYTES.below;
