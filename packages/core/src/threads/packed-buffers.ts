/**
 * Many byte arrays packed into one buffer. A message between threads copies the whole underlying buffer of each array in it, and most
 * arrays are small views of large buffers.
 */
export interface PackedBuffers {
  readonly bytes: Uint8Array;
  /** The end offset of each array in `bytes`. */
  readonly ends: Uint32Array;
}

export const pack = (arrays: readonly Uint8Array[]): PackedBuffers => {
  const ends = new Uint32Array(arrays.length);
  let size = 0;
  for (let i = 0; i < arrays.length; i++) ends[i] = size += (arrays[i] as Uint8Array).length;
  const bytes = new Uint8Array(size);
  for (let i = 0; i < arrays.length; i++) bytes.set(arrays[i] as Uint8Array, i === 0 ? 0 : ends[i - 1]);
  return { bytes, ends };
};

/** Returns the packed arrays as views of the shared buffer. */
export const unpack = ({ bytes, ends }: PackedBuffers): readonly Uint8Array[] => {
  const arrays: Uint8Array[] = [];
  let from = 0;
  for (const end of ends) {
    arrays.push(bytes.subarray(from, end));
    from = end;
  }
  return arrays;
};

const MAX_COPY_BUFFER_BYTES = 4 * 1024 * 1024;

/** Copies the arrays into buffers that hold no other data. It consumes them gradually, because they may be read from disk on demand. */
export const transferableCopies = (arrays: Iterable<Uint8Array>): readonly Uint8Array[] => {
  const copies: (readonly Uint8Array[])[] = [];
  let [pending, bytes] = [[] as Uint8Array[], 0];
  for (const array of arrays) {
    pending.push(array);
    bytes += array.length;
    if (bytes < MAX_COPY_BUFFER_BYTES) continue;
    copies.push(unpack(pack(pending)));
    [pending, bytes] = [[], 0];
  }
  return [...copies, unpack(pack(pending))].flat();
};
