import { RefusedError } from '../../errors.js';
import { type Codec, msgpack } from '../codec.js';
import { dataTypeOf, lostKeyProblem, problemOf } from './data-types.js';
import { locate } from './find-path.js';
import { isFormat12Type, usesLegacyTypes } from './legacy-types.js';
import { fitsIn64Bits } from './lossless-encoding.js';
import { encodeFromAnyRealm } from './other-realms.js';
import { MAX_NESTING_DEPTH } from './plain-copy.js';
import { stepTo, stepToKey } from './property-paths.js';
import { type Binary, findSharedBytes, SHARED_BYTES_PROBLEM } from './shared-bytes.js';
import { VisitedSet } from './visited-set.js';

const allowedTypesHint = (collections: CollectionPolicy): string =>
  `Allowed are numbers, strings, booleans, null, ${collections === 'exact' ? 'bigints, Date, Temporal, Map, Set' : 'bigints of 64 bits, Date'}, typed arrays such as Uint8Array, and arrays and plain objects of these. Nothing happened`;

/**
 * How a `Map` or `Set` is sent: unchanged (`exact`); a `Map` as a plain object and a `Set` not at all (`maps as objects`); or never
 * (`refused`).
 */
export type CollectionPolicy = 'exact' | 'maps as objects' | 'refused';

/**
 * Returns a validating `msgpack` codec for values from callers. A value with a part that encoding would lose is refused with `RefusedError`
 * (`NOT_PLAIN_DATA`), which names that part. A value that is certain to be too large is refused with `TOO_LARGE` before it is encoded,
 * because a huge sparse array or very many references to one object would block the process. `subject` names the value in messages, such as
 * "the command". A `Map` arrives as a plain object, unless `maps` refuses it.
 */
export const plainData = <T>(subject: string, maps: 'as objects' | 'refused' = 'as objects'): Codec<T> => {
  const codec = msgpack<T>();
  return {
    ...codec,
    encode(value, maxBytes) {
      checkSendable(value, subject, maxBytes, maps === 'refused' ? 'refused' : 'maps as objects');
      return encodeFromAnyRealm(codec, value);
    },
  };
};

/**
 * Validates a value, throwing the same errors as `plainData`. With the policy `exact`, returns true if plain MessagePack would alter
 * it, as it does a `Map`, a lone surrogate, `-0`, a hole, a shared object or a `Uint8Array`.
 */
export const checkSendable = (value: unknown, subject: string, maxBytes: number | undefined, collections: CollectionPolicy): boolean => {
  const byteBudget = new ByteBudget(maxBytes ?? Number.POSITIVE_INFINITY, subject, collections);
  try {
    const lost = findLoss(value, byteBudget) ?? (byteBudget.binaries && describeSharedBytes(value, byteBudget.binaries));
    if (lost === undefined) return byteBudget.needsTree;
    throw new RefusedError('NOT_PLAIN_DATA', `${subject}${lost}, which cannot be sent. ${allowedTypesHint(collections)}`);
  } catch (cause) {
    // Report a stack overflow (`RangeError`) during validation as a value that is cyclic or nested too deeply.
    if (cause instanceof RangeError)
      throw new RefusedError(
        'NOT_PLAIN_DATA',
        `${subject} contains itself, or is nested more than ${MAX_NESTING_DEPTH} levels deep. ${allowedTypesHint(collections)}`,
        { cause },
      );
    throw cause;
  }
};

const describeSharedBytes = (root: unknown, binaries: Iterable<Binary>): string | undefined => {
  const shared = findSharedBytes(binaries);
  return shared && locate(root, shared) + SHARED_BYTES_PROBLEM;
};

/** The byte budget while a value is validated. Each part counts at least one byte, and a string one per character. */
class ByteBudget {
  needsTree = false;
  /** The binary data so far, if the encoding preserves shared objects. */
  binaries: Set<Binary> | undefined;
  #consumed = 0;
  #visited: VisitedSet | undefined;
  /** The sizes of the objects that occur more than once, so that further occurrences take constant time. */
  #sharedSizes: Map<object, number> | undefined;

  constructor(
    private readonly maxBytes: number,
    private readonly subject: string,
    readonly collections: CollectionPolicy,
  ) {}

  noteString(text: string): void {
    if (this.collections === 'exact' && !text.isWellFormed()) this.needsTree = true;
  }

  /** Records an object. Returns true if it has occurred before, and the encoding preserves that. */
  isShared(object: object): boolean {
    return this.collections === 'exact' && !(this.#visited ??= new VisitedSet()).add(object);
  }

  /** Counts a further occurrence of a shared object. Like `findLoss`, it overflows the stack for a cycle. */
  countAgain(object: object): string | undefined {
    this.needsTree = true;
    // The tree holds a shared buffer once, and nothing expands it.
    const size = object instanceof ArrayBuffer ? 0 : this.#sharedSizes?.get(object);
    if (size !== undefined) return void this.consume(size);
    const before = this.#consumed;
    const lost = findLossInObject(object, this);
    if (lost === undefined) (this.#sharedSizes ??= new Map()).set(object, this.#consumed - before);
    return lost;
  }

  consume(bytes: number): void {
    this.#consumed += bytes;
    if (this.#consumed <= this.maxBytes) return;
    throw new RefusedError(
      'TOO_LARGE',
      `${/^[aeiou]/.test(this.subject) ? 'an' : 'a'} ${this.subject} of more than ${this.maxBytes} bytes; at most ${this.maxBytes} are allowed. Nothing was sent`,
    );
  }
}

/**
 * Returns the path and a description of the first part of `value` that MessagePack encoding would lose, such as a function, if there is
 * one.
 */
const findLoss = (value: unknown, byteBudget: ByteBudget): string | undefined => {
  switch (typeof value) {
    case 'string':
      byteBudget.consume(value.length);
      byteBudget.noteString(value);
      return undefined;
    case 'number':
      if (Object.is(value, -0)) byteBudget.needsTree = true;
      return undefined;
    case 'object':
      if (value === null) return undefined;
      return byteBudget.isShared(value) ? byteBudget.countAgain(value) : findLossInObject(value, byteBudget);
    case 'function':
    case 'symbol':
      return ` is a ${typeof value}`;
    case 'bigint':
      if (fitsIn64Bits(value)) return undefined;
      byteBudget.consume(value.toString(16).length);
      byteBudget.needsTree = true;
      return byteBudget.collections === 'exact' ? undefined : ' is a bigint of more than 64 bits';
    default:
      return undefined;
  }
};

const findLossInObject = (value: object, byteBudget: ByteBudget): string | undefined => {
  const type = dataTypeOf(value);
  const isExact = byteBudget.collections === 'exact';
  // The check of an array takes linear time.
  if (type === 'Array') byteBudget.consume((value as unknown[]).length);
  const problem = problemOf(value, type);
  if (type === undefined || problem !== undefined) return problem;
  switch (type) {
    case 'Object':
      return findLossInProperties(value, byteBudget);
    case 'Array':
      return findLossInItems(value as unknown[], byteBudget);
    case 'Map':
      return (isExact ? findLossInCollection : findLossInMap)(value as Map<unknown, unknown>, byteBudget);
    case 'Set':
      return isExact ? findLossInCollection(value as Set<unknown>, byteBudget) : ' is a Set (send an array instead)';
    case 'Date':
      return undefined;
  }
  const isNew = isFormat12Type(type);
  if (isNew && (!isExact || usesLegacyTypes()))
    return ` is a ${type} (only values and durable actors take it, from log format 12 on. Send ${type === 'Float16Array' ? 'a Float32Array' : 'its text'} instead)`;
  byteBudget.consume((value as Partial<ArrayBufferView>).byteLength ?? 1);
  if (isExact && 'byteLength' in value) (byteBudget.binaries ??= new Set()).add(value as Binary);
  // MessagePack decodes plain bytes as a `Buffer`.
  if (isNew || type === 'Uint8Array' || type === 'ArrayBuffer') byteBudget.needsTree = true;
  return undefined;
};

const findLossInCollection = (
  collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>,
  byteBudget: ByteBudget,
): string | undefined => {
  byteBudget.needsTree = true;
  byteBudget.consume(collection.size);
  const isMap = 'get' in collection;
  for (const [key, part] of collection.entries()) {
    const inKey = findLoss(key, byteBudget);
    if (inKey !== undefined) return `${isMap ? '.keys()' : ''}[…]${inKey}`;
    const inPart = isMap ? findLoss(part, byteBudget) : undefined;
    if (inPart !== undefined) return `${typeof key === 'object' ? '.get(…)' : stepToKey(key)}${inPart}`;
  }
  return undefined;
};

const findLossInMap = (map: ReadonlyMap<unknown, unknown>, byteBudget: ByteBudget): string | undefined => {
  if (byteBudget.collections === 'refused') return ' is a Map (send an object, or an array of keys and values, instead)';
  for (const key of map.keys())
    if (typeof key === 'object') return ' is a Map with keys that are not strings (send an array of keys and values instead)';
  return findLossInProperties(Object.fromEntries(map), byteBudget);
};

const findLossInItems = (items: readonly unknown[], byteBudget: ByteBudget): string | undefined => {
  if (Object.hasOwn(items, 'index')) {
    if (byteBudget.collections !== 'exact') return lostKeyProblem('index');
    byteBudget.needsTree = true;
    return findLossInProperties(items, byteBudget);
  }
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (typeof item === 'number' && item !== 0) continue;
    if (item === undefined && !(i in items)) byteBudget.needsTree = true;
    const lost = findLoss(item, byteBudget);
    if (lost !== undefined) return `[${i}]${lost}`;
  }
  return undefined;
};

const findLossInProperties = (value: object, byteBudget: ByteBudget): string | undefined => {
  // MessagePack would add a prototype, and call a `toJSON` that is data.
  if (Object.getPrototypeOf(value) === null || 'toJSON' in value) byteBudget.needsTree = true;
  for (const key in value) {
    if (!Object.hasOwn(value, key)) continue;
    // MessagePack decoders rename this key, because it would otherwise set the object's prototype. The lossless tree preserves it.
    if (key === '__proto__') {
      if (byteBudget.collections !== 'exact') return ' has the key "__proto__" (send an array of keys and values instead)';
      byteBudget.needsTree = true;
    }
    const part = (value as Readonly<Record<string, unknown>>)[key];
    byteBudget.consume(1 + key.length);
    byteBudget.noteString(key);
    const lost = findLoss(part, byteBudget);
    if (lost !== undefined) return `${stepTo(key)}${lost}`;
  }
  return undefined;
};
