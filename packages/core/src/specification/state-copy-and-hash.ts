/** Deep-copies plain data. Frozen objects are shared instead of copied. */
export const copyOf = <Data>(data: Data): Data => {
  if (typeof data !== 'object' || data === null || Object.isFrozen(data)) return data;
  if (Array.isArray(data)) return data.map(copyOf) as Data;
  const copy: Record<string, unknown> = {};
  for (const name in data) copy[name] = copyOf(data[name] as unknown);
  return copy as Data;
};

/**
 * Cache of the fingerprints of frozen objects, since most of a state is shared with its predecessor. V8 has only about a million identity
 * hashes, and a map with more entries, including garbage, is hundreds of times slower. The cache is therefore replaced before it grows that
 * large.
 */
let cache = new WeakMap<object, number>();
let previousCache = cache;
let count = 0;
const MAX_CACHED_FINGERPRINTS = 2 ** 18;

const cacheFingerprint = (data: object, hash: number): void => {
  if (++count > MAX_CACHED_FINGERPRINTS) {
    previousCache = cache;
    cache = new WeakMap();
    count = 0;
  }
  cache.set(data, hash);
};

/**
 * Returns a 52-bit hash of the data that ignores field order and undefined fields. Among a million states, the probability of any collision
 * is one in ten thousand.
 */
export const fingerprint = (data: unknown): number => {
  if (typeof data !== 'object' || data === null) return mix(typeof data === 'string' ? stringFingerprint(data) : Number(data ?? 7), 11);
  if (!Object.isFrozen(data)) return objectFingerprint(data);
  let hash = cache.get(data);
  if (hash === undefined) cacheFingerprint(data, (hash = previousCache.get(data) ?? objectFingerprint(data)));
  return hash;
};

const UINT32_RANGE = 2 ** 32;

const objectFingerprint = (data: object): number => {
  if (Array.isArray(data)) return data.reduce<number>((hash, each) => mix(hash, fingerprint(each)), 3);
  // Combine the fields' hashes by adding them, so that the object's hash does not depend on the order of its fields.
  let [high, low] = [0, 5];
  for (const name in data) {
    const value = (data as Record<string, unknown>)[name];
    if (value === undefined) continue;
    const hash = mix(stringFingerprint(name), fingerprint(value));
    high += Math.floor(hash / UINT32_RANGE);
    low += hash % UINT32_RANGE;
  }
  return mix((high & 0xfffff) * UINT32_RANGE + (low >>> 0), 13);
};

const mix = (one: number, other: number): number => {
  let low = Math.imul((one % UINT32_RANGE) ^ 0x9e3779b1, 0x85ebca6b) ^ (other % UINT32_RANGE);
  let high = Math.imul((one / UINT32_RANGE) ^ (low >>> 15), 0xc2b2ae35) ^ (other / UINT32_RANGE);
  low = Math.imul(low ^ (high >>> 13) ^ (low >>> 16), 0x27d4eb2f);
  high = Math.imul(high ^ (low >>> 11), 0x165667b1);
  return ((high ^ (high >>> 15)) & 0xfffff) * UINT32_RANGE + ((low ^ (low >>> 14)) >>> 0);
};

const stringFingerprints = new Map<string, number>();

const stringFingerprint = (text: string): number => {
  let hash = stringFingerprints.get(text);
  if (hash !== undefined) return hash;
  hash = text.length;
  for (let i = 0; i < text.length; i++) hash = mix(hash, text.charCodeAt(i));
  stringFingerprints.set(text, hash);
  return hash;
};
