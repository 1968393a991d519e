import { digestBytes, digestText, extendDigest } from '@synod/core/internal';

const SCRATCH_VIEW = new DataView(new ArrayBuffer(8));

/** Returns the digest of bound parameter values, or of result rows. */
export const digestOf = (value: unknown): number => {
  if (typeof value === 'string') return digestText(value);
  if (typeof value === 'number') {
    SCRATCH_VIEW.setFloat64(0, value);
    return extendDigest(SCRATCH_VIEW.getInt32(0), SCRATCH_VIEW.getInt32(4));
  }
  if (ArrayBuffer.isView(value)) return digestBytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (typeof value !== 'object' || value === null) return digestText(String(value));
  return Object.values(value).reduce((digest: number, part) => extendDigest(digest, digestOf(part)), 0);
};

/** Like `digestOf`, but distinguishes NULL, text, blobs, integers and reals that look alike, and keeps all 64 bits of an integer. */
export const typedDigestOf = (value: unknown): number => {
  if (value === null) return 1;
  if (typeof value === 'number') return extendDigest(digestOf(value + 0), 2);
  if (typeof value === 'bigint') return extendDigest(digestOf(Number.isSafeInteger(Number(value)) ? Number(value) : value), 3);
  if (typeof value !== 'object') return extendDigest(extendDigest(0, digestOf(value)), 4);
  if (ArrayBuffer.isView(value)) return extendDigest(extendDigest(0, digestOf(value)), 5);
  return Object.values(value).reduce((digest: number, part) => extendDigest(digest, typedDigestOf(part)), 6);
};
