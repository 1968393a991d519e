import { msgpack } from './codec.js';
import { copied } from './copied-data.js';
import { dataOf, isOrdinary, type Tree, treeOf, withPlainBytes } from './exact-data.js';

const codec = msgpack<unknown>();

/** Tags that identify the form of the lossless encoding. */
const Form = { Tree: 1, PlainBytes: 2 } as const;

/**
 * Marker that replaces the tree if the plain MessagePack encoding is lossless once all binary values are read as `Uint8Array`. It avoids
 * storing the data twice.
 */
export const PLAIN_BYTES = Uint8Array.from(codec.encode([Form.PlainBytes]));

/**
 * Max factor by which a value may grow when shared objects are duplicated for versions without support for shared references. Beyond it,
 * those versions get an empty encoding, which they reject.
 */
const MOST_EXPANDED = 4;
const NOTHING = new Uint8Array(0);

/** Encoded data: the encoding that all versions read, followed by a lossless one if MessagePack does not preserve the data. */
export type Written = readonly [every: Uint8Array] | readonly [every: Uint8Array, exact: Uint8Array];

/**
 * Encodes data into bytes that do not change afterwards: first the encoding that every version reads, then a lossless one if MessagePack
 * does not preserve the data exactly. Throws `NotPlainError` if the data is nested too deeply.
 */
export const writtenData = (data: unknown): Written => (isOrdinary(data) ? [codec.encode(data)] : writtenCopy(copied(data).copy));

/** Like `writtenData`, for a value returned by `copied`. `onlyExact` omits the lossy encoding. */
export const writtenCopy = (data: unknown, onlyExact = false): Written => {
  const tree = treeOf(data);
  const { root, isPlain } = tree;
  if (isPlain === true) return [codec.encode(root)];
  if (isPlain === 'but for bytes') return [codec.encode(data), PLAIN_BYTES];
  return [!onlyExact && isExpandable(tree) ? forEvery(data) : NOTHING, codec.encode([Form.Tree, root])];
};

/** Returns true if the data stays reasonably small when each shared object is written once per reference. */
const isExpandable = ({ size, expanded }: Tree): boolean => expanded <= MOST_EXPANDED * size + 10_000;

/**
 * Returns the encoding that every version reads. It is empty if the data contains a value that older versions do not support at all, such
 * as a `bigint` of more than 64 bits.
 */
export const forEvery = (data: unknown): Uint8Array => {
  try {
    return codec.encode(data);
  } catch {
    return NOTHING;
  }
};

/** Decodes the output of `writtenData`. Throws on any other bytes. */
export const readData = ([every, exact]: readonly Uint8Array[]): unknown => {
  if (exact === undefined) return codec.decode(every as Uint8Array);
  const [form, root] = codec.decode(exact) as readonly [number, unknown];
  if (form === Form.PlainBytes) return withPlainBytes(codec.decode(every as Uint8Array));
  if (form !== Form.Tree) throw new TypeError(`data of form ${form}: a newer version of Synod wrote them`);
  return dataOf(root);
};
