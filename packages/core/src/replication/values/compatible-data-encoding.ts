import { msgpack } from '../codec.js';
import { dataOf, isOrdinary, type Tree, treeOf, withPlainBytes } from './lossless-encoding.js';
import { plainCopy } from './plain-copy.js';

const codec = msgpack<unknown>();

/**
 * The tag at the start of a lossless encoding. `Tree` precedes the data as a lossless tree. `PlainBytes` means that the plain MessagePack
 * encoding is exact once its binary values are read as `Uint8Array`.
 */
const Form = { Tree: 1, PlainBytes: 2 } as const;

/**
 * Written in place of a second, lossless encoding if plain MessagePack already preserves the data once all binary values are read as
 * `Uint8Array`. It avoids storing the data twice.
 */
export const PLAIN_BYTES = Uint8Array.from(codec.encode([Form.PlainBytes]));

/**
 * Max factor by which a value may grow when each shared object is written once per reference, for older releases that cannot decode shared
 * references. Beyond it, those releases get an empty encoding, which they reject.
 */
const MAX_EXPANSION_FACTOR = 4;
const EMPTY_BYTES = new Uint8Array(0);

/** Encoded data: the encoding that all versions read, followed by a lossless one if MessagePack does not preserve the data. */
export type EncodedData = readonly [every: Uint8Array] | readonly [every: Uint8Array, exact: Uint8Array];

/**
 * Encodes a state of an older log format into bytes that do not change afterwards: first the encoding that every version reads, then a lossless one if MessagePack
 * does not preserve the data exactly. Throws `NotPlainError` if the data is nested too deeply.
 */
export const encodeData = (data: unknown): EncodedData =>
  isOrdinary(data) ? [codec.encode(data)] : encodeCopy(plainCopy(data, { legacy: 'state' }).copy);

/**
 * Like `encodeData`, for data that `plainCopy` has already copied. With `onlyExact`, a lossy MessagePack encoding for older releases is left
 * empty.
 */
export const encodeCopy = (data: unknown, onlyExact = false, hasFormat12Types = false): EncodedData => {
  const tree = treeOf(data, hasFormat12Types);
  const { root, isPlain } = tree;
  if (isPlain === true) return [codec.encode(root)];
  if (isPlain === 'but for bytes') return [codec.encode(data), PLAIN_BYTES];
  return [!onlyExact && isExpandable(tree) ? compatibleEncoding(data) : EMPTY_BYTES, codec.encode([Form.Tree, root])];
};

/** Returns true if the data stays reasonably small when each shared object is written once per reference. */
const isExpandable = ({ size, expanded }: Tree): boolean => expanded <= MAX_EXPANSION_FACTOR * size + 10_000;

/**
 * Encodes data as plain MessagePack, which every release of Synod reads. Returns empty bytes if the data contains a value that older
 * releases do not support at all, such as a `bigint` of more than 64 bits.
 */
export const compatibleEncoding = (data: unknown): Uint8Array => {
  try {
    return codec.encode(data);
  } catch {
    return EMPTY_BYTES;
  }
};

/** Decodes the output of `encodeData`. Throws on any other bytes. */
export const decodeData = ([compatible, exact]: readonly Uint8Array[]): unknown => {
  if (exact === undefined) return codec.decode(compatible as Uint8Array);
  const [form, root] = codec.decode(exact) as readonly [number, unknown];
  if (form === Form.PlainBytes) return withPlainBytes(codec.decode(compatible as Uint8Array));
  if (form !== Form.Tree) throw new TypeError(`unknown data encoding ${form}: a newer version of Synod wrote it`);
  return dataOf(root);
};
