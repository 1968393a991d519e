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
let known = new WeakMap<object, number>();
let knownBefore = known;
let count = 0;
const MAX_CACHED_FINGERPRINTS = 2 ** 18;

const know = (data: object, print: number): void => {
  if (++count > MAX_CACHED_FINGERPRINTS) {
    knownBefore = known;
    known = new WeakMap();
    count = 0;
  }
  known.set(data, print);
};

/**
 * Returns a 52-bit hash of the data that ignores field order and undefined fields. Among a million states, the probability of any collision
 * is one in ten thousand.
 */
export const fingerprint = (data: unknown): number => {
  if (typeof data !== 'object' || data === null) return mixed(typeof data === 'string' ? textPrint(data) : Number(data ?? 7), 11);
  if (!Object.isFrozen(data)) return ofObject(data);
  let print = known.get(data);
  if (print === undefined) know(data, (print = knownBefore.get(data) ?? ofObject(data)));
  return print;
};

const UINT32_RANGE = 2 ** 32;

const ofObject = (data: object): number => {
  if (Array.isArray(data)) return data.reduce<number>((print, each) => mixed(print, fingerprint(each)), 3);
  // The sum does not depend on the order of the fields.
  let [high, low] = [0, 5];
  for (const name in data) {
    const value = (data as Record<string, unknown>)[name];
    if (value === undefined) continue;
    const print = mixed(textPrint(name), fingerprint(value));
    high += Math.floor(print / UINT32_RANGE);
    low += print % UINT32_RANGE;
  }
  return mixed((high & 0xfffff) * UINT32_RANGE + (low >>> 0), 13);
};

const mixed = (one: number, other: number): number => {
  let low = Math.imul((one % UINT32_RANGE) ^ 0x9e3779b1, 0x85ebca6b) ^ (other % UINT32_RANGE);
  let high = Math.imul((one / UINT32_RANGE) ^ (low >>> 15), 0xc2b2ae35) ^ (other / UINT32_RANGE);
  low = Math.imul(low ^ (high >>> 13) ^ (low >>> 16), 0x27d4eb2f);
  high = Math.imul(high ^ (low >>> 11), 0x165667b1);
  return ((high ^ (high >>> 15)) & 0xfffff) * UINT32_RANGE + ((low ^ (low >>> 14)) >>> 0);
};

const texts = new Map<string, number>();

const textPrint = (text: string): number => {
  let print = texts.get(text);
  if (print !== undefined) return print;
  print = text.length;
  for (let i = 0; i < text.length; i++) print = mixed(print, text.charCodeAt(i));
  texts.set(text, print);
  return print;
};
