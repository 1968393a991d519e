import { append, type Contents, classify, contentsOf, emptyOf, Shape } from './container-contents.js';
import { Entries } from './entries.js';
import { imageOf, type Leaf, leafOf, typeOfLeaf } from './leaf-view.js';
import { isObject, OwnedObject, rawOf } from './owned-object.js';
import { NotPlainError } from './plain-data.js';
import { ANY_KEY, readTracking } from './read-set.js';

const PLAIN_PROTOTYPES = new Set<unknown>([Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]);

/**
 * Max nesting depth to which `detach` copies objects that are not part of the replicated state. Their getters may create objects endlessly.
 */
const MAX_FOREIGN_DEPTH = 10_000;

/**
 * Deep-copies data so that it contains no tracking proxies and shares nothing with the replicated state. Only endlessly nested data is
 * refused. Class instances are kept unchanged, for a codec to encode, unless `instances` is `'copy'`. `entries()` becomes a `Map`.
 */
export const detach = (root: unknown, instances: 'keep' | 'copy' = 'keep'): unknown =>
  isObject(root) ? detachObject(root, instances) : root;

/** Implements `detach` for objects. It is a separate function, so that `detach` allocates no closure context for a primitive. */
const detachObject = (root: object, instances: 'keep' | 'copy'): unknown => {
  const copies = new Map<object, object>();
  const unfilled: (readonly [copy: object, contents: Contents, foreignDepth: number])[] = [];
  let foreignDepth = 0;
  const visit = (input: unknown): unknown => {
    if (!isObject(input)) return input;
    const value = rawOf(input) as object;
    const isOwned = OwnedObject.has(value);
    if (isOwned) readTracking.recording?.add(value, ANY_KEY);
    const existing = copies.get(value);
    if (existing !== undefined) return existing;
    if (!isOwned && value instanceof Entries) return visit(new Map(value));
    if (!isOwned && instances === 'keep' && !PLAIN_PROTOTYPES.has(Object.getPrototypeOf(value))) return value;
    const kind = classify(value);
    if (kind === 'opaque') return value;
    let copy: object;
    if (kind === 'leaf') copy = isOwned ? leafOf(typeOfLeaf(value as Leaf), imageOf(value as Leaf)) : value;
    else {
      if (foreignDepth > MAX_FOREIGN_DEPTH) throw new NotPlainError(` is nested more than ${MAX_FOREIGN_DEPTH} levels deep`);
      const contents = contentsOf(value, kind === 'instance' ? Shape.Record : kind);
      copy = emptyOf(contents.shape);
      unfilled.push([copy, contents, isOwned ? 0 : foreignDepth + 1]);
    }
    copies.set(value, copy);
    return copy;
  };
  const result = visit(root);
  for (let next = unfilled.pop(); next !== undefined; next = unfilled.pop()) {
    const [copy, { shape, keys, values }, depth] = next;
    foreignDepth = depth;
    for (let i = 0; i < values.length; i++) append(copy, shape, visit(keys?.[i]), visit(values[i]));
  }
  return result;
};
