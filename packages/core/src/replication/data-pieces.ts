import { msgpack } from './codec.js';
import { copied } from './copied-data.js';
import { dataOf, isOrdinary, type Tree, treeOf, withPlainBytes } from './exact-data.js';

const codec = msgpack<unknown>();

/** In front of what says how the data are exactly. */
const Form = { Tree: 1, PlainBytes: 2 } as const;

/** Instead of a tree: the bytes for every version are exact, if all bytes in them are read as a `Uint8Array`. So they need not be there twice. */
export const PLAIN_BYTES = Uint8Array.from(codec.encode([Form.PlainBytes]));

/** A value may be so many times as large for versions that know no object in two places. Beyond, they get nothing, which they refuse. */
const MOST_EXPANDED = 4;
const NOTHING = new Uint8Array(0);

/** What all versions read, and if msgpack does not keep the data, what does. */
export type Written = readonly [every: Uint8Array] | readonly [every: Uint8Array, exact: Uint8Array];

/**
 * Data as bytes that stay as they are. First come those that every version reads; and if msgpack does not keep the data exactly, those that do.
 * Throws `NotPlainError` if they are nested too deep.
 */
export const writtenData = (data: unknown): Written => (isOrdinary(data) ? [codec.encode(data)] : writtenCopy(copied(data).copy));

/** The same for what `copied` has made. `onlyExact`: leaves out the inexact bytes. */
export const writtenCopy = (data: unknown, onlyExact = false): Written => {
  const tree = treeOf(data);
  const { root, isPlain } = tree;
  if (isPlain === true) return [codec.encode(root)];
  if (isPlain === 'but for bytes') return [codec.encode(data), PLAIN_BYTES];
  return [!onlyExact && isExpandable(tree) ? forEvery(data) : NOTHING, codec.encode([Form.Tree, root])];
};

/** Whether the data stay reasonably small if each object is written as often as it occurs. */
const isExpandable = ({ size, expanded }: Tree): boolean => expanded <= MOST_EXPANDED * size + 10_000;

/** What every version reads. Nothing if the data have a part that older ones do not know at all, such as a `bigint` of more than 64 bits. */
export const forEvery = (data: unknown): Uint8Array => {
  try {
    return codec.encode(data);
  } catch {
    return NOTHING;
  }
};

/** Throws on bytes that `writtenData` did not make. */
export const readData = ([every, exact]: readonly Uint8Array[]): unknown => {
  if (exact === undefined) return codec.decode(every as Uint8Array);
  const [form, root] = codec.decode(exact) as readonly [number, unknown];
  if (form === Form.PlainBytes) return withPlainBytes(codec.decode(every as Uint8Array));
  if (form !== Form.Tree) throw new TypeError(`data of form ${form}: a newer version of Synod wrote them`);
  return dataOf(root);
};
