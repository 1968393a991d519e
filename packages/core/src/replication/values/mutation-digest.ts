import { digestText, extendDigest } from '../../encoding/digest.js';

const float = new DataView(new ArrayBuffer(8));

/**
 * Returns the digest of a written key or value, for detecting divergence between replicas. All objects share one constant digest, because
 * their contents are digested when they are stored.
 */
export const digestOf = (value: unknown): number => (typeof value === 'number' && (value | 0) === value ? value : digestOfOther(value));

/** Implements `digestOf` for all but 32-bit integers. It is separate, so that V8 inlines the common case. */
const digestOfOther = (value: unknown): number => {
  switch (typeof value) {
    case 'number':
      // The bit pattern of NaN differs between processors.
      if (Number.isNaN(value)) return 0x7ff8_0001;
      float.setFloat64(0, value);
      return extendDigest(float.getInt32(0), Math.imul(float.getInt32(4), 31)) | 0;
    case 'string':
      return digestText(value) | 0;
    case 'bigint':
      return ~digestText(value.toString(16));
    case 'boolean':
      return value ? 0x7ff8_0002 : 0x7ff8_0003;
    case 'undefined':
      return 0x7ff8_0004;
    default:
      return value === null ? 0x7ff8_0005 : 0x7ff8_0006;
  }
};

/** Sentinel for a key that does not exist: in a tracked write, the old value of an inserted key, or the new value of a deleted one. */
export const ABSENT = Symbol('absent');

const mix = (digest: number, element: number): number => {
  const mixed = Math.imul(digest ^ element, 0x9e37_79b1);
  return mixed ^ (mixed >>> 15);
};

/** Returns the digest of a location: the key with the digest `keyDigest`, in the object with the id `parent`. */
export const locationOf = (parent: number, keyDigest: number): number => {
  const start = Math.imul(parent ^ 0x2545_f491, 0x85eb_ca6b);
  const mixed = Math.imul(start ^ (start >>> 13) ^ keyDigest, 0x9e37_79b1);
  return mixed ^ (mixed >>> 15);
};

/**
 * Returns the digest of one write. Write digests are summed, so reordering independent writes does not change the total. These sums are
 * persisted in logs.
 */
export const digestOfWrite = (key: unknown, old: unknown, value: unknown): number => digestOfWriteAt(digestOf(key), old, value);

/** Like `digestOfWrite`, for a key whose digest is already known. */
export const digestOfWriteAt = (keyDigest: number, old: unknown, value: unknown): number => {
  const withOld = mix(mix(0x5bd1_e995, keyDigest), typeof old === 'string' ? old.length : digestOf(old));
  return mix(withOld, value === ABSENT ? 0x7ff8_0007 : digestOf(value));
};
