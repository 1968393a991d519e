const known = new WeakMap<object, readonly Uint8Array[]>();

/**
 * Adds to `holder` a property `name` that lazily concatenates `pieces` when it is first read. This avoids copying large data, which writers
 * usually take as chunks from `piecesOf`. A copy of the object has only the concatenated array.
 */
export const withChunks = <Holder extends object, Name extends string>(
  holder: Holder,
  name: Name,
  pieces: readonly Uint8Array[],
): Holder & Readonly<Record<Name, Uint8Array>> => {
  let whole: Uint8Array | undefined;
  const get = (): Uint8Array => {
    if (whole === undefined) {
      whole = new Uint8Array(lengthOf(pieces));
      let at = 0;
      for (const piece of pieces) {
        whole.set(piece, at);
        at += piece.length;
      }
    }
    return whole;
  };
  Object.defineProperty(holder, name, { get, enumerable: true });
  known.set(holder, pieces);
  return holder as Holder & Readonly<Record<Name, Uint8Array>>;
};

/** Returns the chunks that `withChunks` attached to `holder`, if any. They must not be modified. */
export const piecesOf = (holder: object): readonly Uint8Array[] | undefined => known.get(holder);

/** Bytes as a single array, or as consecutive chunks. */
export type BytesOrChunks = Uint8Array | readonly Uint8Array[];

/** Returns the total number of bytes. */
export const lengthOf = (bytes: BytesOrChunks): number =>
  bytes instanceof Uint8Array ? bytes.length : bytes.reduce((sum, { length }) => sum + length, 0);
