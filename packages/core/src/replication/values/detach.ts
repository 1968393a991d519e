import type { AdoptionPolicy } from './adopter.js';
import { append, type Contents, classify, contentsOf, emptyOf, Shape } from './container-contents.js';
import { problemOf } from './data-types.js';
import { Entries } from './entries.js';
import { locate } from './find-path.js';
import { copyOfLeaf, currentOf, type Leaf } from './leaf-view.js';
import { isObject, OwnedObject, rawOf } from './owned-object.js';
import { kindOf, NotPlainError } from './plain-data.js';
import { ANY_KEY, readTracking } from './read-set.js';
import { GUARD, refuseMethod, VALUE_MEMBERS } from './record-guard.js';
import { OVERSIZED, resultLimit } from './result-limit.js';
import { type Binary, findSharedBytes, SHARED_BYTES_PROBLEM } from './shared-bytes.js';

const PLAIN_PROTOTYPES = new Set<unknown>([Object.prototype, Array.prototype, Map.prototype, Set.prototype, GUARD, null]);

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

/**
 * Like `detach`, for a result that the default codec encodes. Returns `OVERSIZED` as soon as even its smallest encoding exceeds
 * `resultLimit`. Throws `NotPlainError` for a part that is not data under `policy`.
 */
export const detachResult = (root: unknown, policy: AdoptionPolicy): unknown => {
  if (isObject(root)) return detachObject(root, policy, resultLimit.bytes);
  if (typeof root === 'string') return root.length > resultLimit.bytes ? OVERSIZED : root;
  return checkedPrimitive(root, root, policy);
};

const resultError = (root: unknown, part: unknown, problem: string): NotPlainError =>
  new NotPlainError(`${part === root ? '' : locate(root, part)}${problem}`, 'result');

const checkedPrimitive = (root: unknown, part: unknown, { hasFormat12Types }: AdoptionPolicy): unknown => {
  if (typeof part !== 'function' && typeof part !== 'symbol') return part;
  if (VALUE_MEMBERS.isStandIn(part)) refuseMethod();
  if (hasFormat12Types) throw resultError(root, part, ` is a ${typeof part}`);
  return part;
};

/** Returns true for an instance that a codec would encode as its enumerable properties. */
const isEncodedAsRecord = (value: object): boolean => classify(value) === 'instance' && !('toJSON' in value);

/** Implements `detach` for objects. It is a separate function, so that `detach` allocates no closure context for a primitive. */
const detachObject = (root: object, instances: 'keep' | 'copy' | AdoptionPolicy, maxBytes = Number.POSITIVE_INFINITY): unknown => {
  const policy = typeof instances === 'object' ? instances : undefined;
  const copies = new Map<object, object>();
  const unfilled: (readonly [copy: object, contents: Contents, foreignDepth: number])[] = [];
  let foreignDepth = 0;
  let binaries: Binary[] | undefined;
  /** A lower bound of the encoded size. A shared object counts once, as in the lossless encoding. */
  let bytes = 0;
  const visit = (input: unknown): unknown => {
    if (typeof input === 'string') bytes += input.length;
    if (!isObject(input)) return policy === undefined ? input : checkedPrimitive(root, input, policy);
    const value = rawOf(input) as object;
    const isOwned = OwnedObject.has(value);
    if (isOwned) readTracking.recording?.add(value, ANY_KEY);
    const existing = copies.get(value);
    if (existing !== undefined) return existing;
    if (!isOwned && value instanceof Entries) return visit(new Map(value));
    if (!isOwned && policy?.hasFormat12Types) {
      // The caller has a better message for a function that is async, and handles the rejection of its promise.
      if (value === root && kindOf(value) === 'Promise') return value;
      const problem = problemOf(value);
      if (problem !== undefined) throw resultError(root, value, problem);
    }
    if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
      bytes += value.byteLength;
      if (policy?.hasFormat12Types) (binaries ??= []).push(currentOf(value) as Binary);
      if (!isOwned || bytes > maxBytes) {
        copies.set(value, value);
        return value;
      }
    }
    if (!isOwned && instances !== 'copy' && !policy?.hasFormat12Types && !PLAIN_PROTOTYPES.has(Object.getPrototypeOf(value))) {
      if (instances === 'keep' || !isEncodedAsRecord(value)) return value;
      const problem = policy?.findLostData?.(value, 'instance');
      if (problem !== undefined) throw resultError(root, value, problem);
    }
    const kind = classify(value);
    if (kind === 'opaque') return value;
    let copy: object;
    if (kind === 'leaf') copy = isOwned ? copyOfLeaf(value as Leaf) : value;
    else {
      if (foreignDepth > MAX_FOREIGN_DEPTH) throw new NotPlainError(` is nested more than ${MAX_FOREIGN_DEPTH} levels deep`);
      const contents = contentsOf(value, kind === 'instance' ? Shape.Record : kind);
      copy = emptyOf(contents.shape);
      bytes += contents.values.length;
      unfilled.push([copy, contents, isOwned ? 0 : foreignDepth + 1]);
    }
    copies.set(value, copy);
    return copy;
  };
  const result = visit(root);
  for (let next = unfilled.pop(); next !== undefined; next = unfilled.pop()) {
    const [copy, { shape, keys, values }, depth] = next;
    foreignDepth = depth;
    for (let i = 0; i < values.length && bytes <= maxBytes; i++) append(copy, shape, visit(keys?.[i]), visit(values[i]));
  }
  const shared = binaries && findSharedBytes(binaries);
  if (shared !== undefined) throw resultError(root, rawOf(shared), SHARED_BYTES_PROBLEM);
  return bytes > maxBytes ? OVERSIZED : result;
};
