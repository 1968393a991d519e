/** An `ArrayBuffer` or a view of one. */
export type Binary = ArrayBuffer | ArrayBufferView;

export const SHARED_BYTES_PROBLEM =
  ' shares bytes with other binary data (use a copy, such as Buffer.from(bytes) or Float32Array.from(items))';

export const bufferOf = (binary: Binary): ArrayBufferLike => (ArrayBuffer.isView(binary) ? binary.buffer : binary);

const startOf = (binary: Binary): number => (ArrayBuffer.isView(binary) ? binary.byteOffset : 0);

/**
 * Returns one of these distinct objects that has a byte in common with another, so that their copies would no longer see each other's
 * writes. Separate parts of one buffer, such as Node's pooled `Buffer`s, have none.
 */
export const findSharedBytes = (binaries: Iterable<Binary>): Binary | undefined => {
  const endsByBuffer = new Map<ArrayBufferLike, number>();
  for (const binary of [...binaries].sort((a, b) => startOf(a) - startOf(b))) {
    if (binary.byteLength === 0) continue;
    if (startOf(binary) < (endsByBuffer.get(bufferOf(binary)) ?? 0)) return binary;
    endsByBuffer.set(bufferOf(binary), startOf(binary) + binary.byteLength);
  }
  return undefined;
};
