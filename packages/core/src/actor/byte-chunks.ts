const chunksByHolder = new WeakMap<object, readonly Uint8Array[]>();

/**
 * Adds to `holder` a byte-array property `name` that concatenates `chunks` only when first read. Code that writes the data out can get the
 * chunks from `piecesOf` instead, and so avoid a large copy. A copy of `holder` has only the concatenated array.
 */
export const withChunks = <Holder extends object, Name extends string>(
  holder: Holder,
  name: Name,
  chunks: readonly Uint8Array[],
): Holder & Readonly<Record<Name, Uint8Array>> => {
  let concatenated: Uint8Array | undefined;
  const get = (): Uint8Array => {
    if (concatenated === undefined) {
      concatenated = new Uint8Array(lengthOf(chunks));
      let offset = 0;
      for (const chunk of chunks) {
        concatenated.set(chunk, offset);
        offset += chunk.length;
      }
    }
    return concatenated;
  };
  Object.defineProperty(holder, name, { get, enumerable: true });
  chunksByHolder.set(holder, chunks);
  return holder as Holder & Readonly<Record<Name, Uint8Array>>;
};

/** Returns the chunks that `withChunks` attached to `holder`, if any. They must not be modified. */
export const piecesOf = (holder: object): readonly Uint8Array[] | undefined => chunksByHolder.get(holder);

/** Bytes as a single array, or as consecutive chunks. */
export type BytesOrChunks = Uint8Array | readonly Uint8Array[];

export const lengthOf = (bytes: BytesOrChunks): number =>
  bytes instanceof Uint8Array ? bytes.length : bytes.reduce((sum, { length }) => sum + length, 0);
