/** An `ArrayBuffer` or a view of one. */
export type Binary = ArrayBuffer | ArrayBufferView;

export const SHARED_BYTES_PROBLEM =
  ' shares bytes with other binary data (use a copy, such as Buffer.from(bytes) or Float32Array.from(items))';

export const bufferOf = (binary: Binary): ArrayBufferLike => (ArrayBuffer.isView(binary) ? binary.buffer : binary);

const startOf = (binary: Binary): number => (ArrayBuffer.isView(binary) ? binary.byteOffset : 0);

const isBuffer = (value: object): value is Uint8Array => globalThis.Buffer?.isBuffer(value) === true;

/** Returns true for two `Buffer`s of one length. If they have the same bytes, one was meant as a copy, as in lodash's `cloneDeep`. */
export const areEqualSizedBuffers = (one: object, other: object): boolean =>
  isBuffer(one) && isBuffer(other) && one.length === other.length;

/**
 * Returns one of these distinct objects that has a byte in common with another, so that their copies would no longer see each other's
 * writes. Separate parts of one buffer, such as Node's pooled `Buffer`s, have none.
 */
export const findSharedBytes = (binaries: Iterable<Binary>): Binary | undefined => {
  const lastByBuffer = new Map<ArrayBufferLike, Binary>();
  for (const binary of [...binaries].sort((a, b) => startOf(a) - startOf(b))) {
    if (binary.byteLength === 0) continue;
    const last = lastByBuffer.get(bufferOf(binary));
    const overlaps = last !== undefined && startOf(binary) < startOf(last) + last.byteLength;
    if (overlaps && !(startOf(binary) === startOf(last) && areEqualSizedBuffers(binary, last))) return binary;
    lastByBuffer.set(bufferOf(binary), binary);
  }
  return undefined;
};
