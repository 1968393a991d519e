// This module and `WorkingCopy` avoid `for…in`: with integer keys, V8 deoptimizes such a loop again and again.

/** Deep-copies plain data. Frozen objects are shared instead of copied. */
export const copyOf = <Data>(data: Data): Data => {
  if (typeof data !== 'object' || data === null || Object.isFrozen(data)) return data;
  if (Array.isArray(data)) return data.map(copyOf) as Data;
  const copy: Record<string, unknown> = {};
  for (const name of Object.keys(data)) copy[name] = copyOf(data[name as keyof Data] as unknown);
  return copy as Data;
};

/** A 64-bit hash as two 32-bit integers, which V8 handles without allocating. */
interface Hash {
  readonly high: number;
  readonly low: number;
}

/** The result of the last call of a hash function in this module, which thus need not allocate. */
export const lastHash = { high: 0, low: 0 };

/** Hashes of strings, and of the frozen objects that `hash` was asked to cache. */
const stringHashes = new Map<string, Hash>();
const objectHashes = new Map<object, Hash>();
const MAX_CACHED_OBJECTS = 2 ** 13;

/**
 * Returns a 53-bit hash of the data that ignores field order and undefined fields. Among a million states, the probability of any collision
 * is below one in ten thousand.
 */
export const fingerprint = (data: unknown): number => {
  hash(data, false);
  return lastFingerprint();
};

/** Returns `lastHash` as a fingerprint. */
export const lastFingerprint = (): number => (lastHash.high >>> 11) * 2 ** 32 + (lastHash.low >>> 0);

/** Empties the cache of object hashes if it is full. */
export const limitHashCache = (): void => {
  if (objectHashes.size > MAX_CACHED_OBJECTS) objectHashes.clear();
};

/** Distinguishes values of different types, such as `0`, `false` and `[]`. */
const TAG = { absent: 1, boolean: 2, integer: 3, float: 4, string: 5, array: 6, record: 7 } as const;

const float = new Float64Array(1);
const floatBits = new Int32Array(float.buffer);

/**
 * Sets `lastHash` to the hash of the data. Caching the hashes of its frozen objects pays off for a state whose successors share them, but
 * not for the successors themselves, most of which are duplicates.
 */
export const hash = (data: unknown, shouldCache: boolean): void => {
  if (typeof data === 'object' && data !== null) hashObject(data, shouldCache);
  else if (typeof data === 'string') setLastHash(stringHash(data));
  else if (typeof data === 'boolean') mix(TAG.boolean, 0, 0, data ? 1 : 0);
  else if (data === undefined || data === null) mix(TAG.absent, 0, 0, data === null ? 1 : 0);
  else if (typeof data === 'number' && (data | 0) === data) mix(TAG.integer, 0, 0, data);
  else {
    float[0] = Number(data);
    mix(TAG.float, 0, 0, floatBits[0] as number);
    mix(lastHash.high, lastHash.low, 0, floatBits[1] as number);
  }
};

const setLastHash = ({ high, low }: Hash): void => {
  lastHash.high = high;
  lastHash.low = low;
};

const hashObject = (data: object, shouldCache: boolean): void => {
  const cached = objectHashes.get(data);
  if (cached !== undefined) setLastHash(cached);
  else {
    if (Array.isArray(data)) hashArray(data, shouldCache);
    else hashRecord(data as Record<string, unknown>, shouldCache);
    if (shouldCache && Object.isFrozen(data)) objectHashes.set(data, { high: lastHash.high, low: lastHash.low });
  }
};

const hashArray = (items: readonly unknown[], shouldCache: boolean): void => {
  const { length } = items;
  mix(TAG.array, 0, 0, length);
  for (let i = 0; i < length; i++) {
    const { high, low } = lastHash;
    hash(items[i], shouldCache);
    mix(high, low, lastHash.high, lastHash.low);
  }
};

/** Adds up the hashes of the fields, so that their order does not matter. */
const hashRecord = (record: Record<string, unknown>, shouldCache: boolean): void => {
  let highSum = 0;
  let lowSum = 0;
  for (const name of Object.keys(record)) {
    const value = record[name];
    if (value === undefined) continue;
    hash(value, shouldCache);
    hashField(name);
    highSum = (highSum + lastHash.high) | 0;
    lowSum = (lowSum + lastHash.low) | 0;
  }
  finishRecordHash(highSum, lowSum);
};

/** Turns `lastHash` from the hash of a value into the hash of a field with that value. */
export const hashField = (name: string): void => {
  const { high, low } = lastHash;
  const key = stringHash(name);
  mix(key.high, key.low, high, low);
};

/** Sets `lastHash` to the hash of a record, given the sums of the hashes of its defined fields. */
export const finishRecordHash = (highSum: number, lowSum: number): void => mix((highSum + TAG.record) | 0, lowSum, 0, 0);

const stringHash = (text: string): Hash => {
  let cached = stringHashes.get(text);
  if (cached !== undefined) return cached;
  mix(TAG.string, 0, 0, text.length);
  for (let i = 0; i < text.length; i++) mix(lastHash.high, lastHash.low, 0, text.charCodeAt(i));
  stringHashes.set(text, (cached = { high: lastHash.high, low: lastHash.low }));
  return cached;
};

/** Combines two 64-bit values, in order. It is a Feistel network, so with either value fixed, no two values of the other collide. */
const mix = (oneHigh: number, oneLow: number, otherHigh: number, otherLow: number): void => {
  const left = oneHigh ^ scramble(oneLow ^ 0x9e3779b1);
  const right = oneLow ^ scramble(left) ^ otherLow;
  const high = left ^ otherHigh ^ scramble(right);
  lastHash.high = high;
  lastHash.low = right ^ scramble(high);
};

/** The 32-bit finalizer of MurmurHash3. */
const scramble = (bits: number): number => {
  const once = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
};
