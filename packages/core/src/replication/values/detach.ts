import { append, type Contents, classify, contentsOf, emptyOf, Shape } from './contents.js';
import { NotPlainError } from './deep-copy.js';
import { Entries } from './entries.js';
import { imageOf, type Leaf, leafOf, typeOfLeaf } from './leaves.js';
import { isObject, Owned, rawOf } from './ownership.js';

const PLAIN_PROTOTYPES = new Set<unknown>([Object.prototype, Array.prototype, Map.prototype, Set.prototype, null]);

/** Max nesting depth of objects outside the state, whose getters may create objects endlessly. */
const MAX_FOREIGN_DEPTH = 10_000;

/**
 * Deep-copies data so that it contains no views and shares nothing with the state. Only endlessly nested data is refused. Class instances
 * are kept unchanged, for a codec to encode, unless `instances` is `'copy'`. `entries()` becomes a `Map`.
 */
export const detach = (root: unknown, instances: 'keep' | 'copy' = 'keep'): unknown =>
  isObject(root) ? detachObject(root, instances) : root;

/** A separate function, so that a primitive result allocates no closure context. */
const detachObject = (root: object, instances: 'keep' | 'copy'): unknown => {
  const copies = new Map<object, object>();
  const unfilled: (readonly [copy: object, contents: Contents, foreignDepth: number])[] = [];
  let foreignDepth = 0;
  const visit = (given: unknown): unknown => {
    if (!isObject(given)) return given;
    const value = rawOf(given) as object;
    const isOwned = Owned.has(value);
    const known = copies.get(value);
    if (known !== undefined) return known;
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
