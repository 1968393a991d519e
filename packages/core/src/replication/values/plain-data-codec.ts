import { areNative } from '../../encoding/native-bytes.js';
import { RefusedError } from '../../errors.js';
import { type Codec, msgpack } from '../codec.js';
import { hiddenContents } from './adopter.js';
import { hiddenFieldsOf } from './hidden-fields.js';
import { encodeFromAnyRealm, inThisRealm } from './other-realms.js';
import { MAX_NESTING_DEPTH } from './plain-copy.js';
import { kindOf } from './plain-data.js';
import { stepTo, stepToKey } from './property-paths.js';
import { describeUnsendable } from './typed-array-msgpack-extension.js';
import { VisitedSet } from './visited-set.js';

const ALLOWED_TYPES_HINT =
  'Allowed are numbers, strings, booleans, null, bigints of 64 bits, Date, typed arrays such as Uint8Array, and arrays and objects of these. Nothing happened';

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
    const lost = findLoss(value, byteBudget);
    if (lost === undefined) return byteBudget.needsTree;
    const allowed = collections === 'exact' ? ALLOWED_TYPES_HINT.replace('Date,', 'Date, Map, Set,') : ALLOWED_TYPES_HINT;
    throw new RefusedError('NOT_PLAIN_DATA', `${subject}${lost}, which cannot be sent. ${allowed}`);
  } catch (cause) {
    // Report a stack overflow (`RangeError`) during validation as a value that is cyclic or nested too deeply.
    if (cause instanceof RangeError)
      throw new RefusedError(
        'NOT_PLAIN_DATA',
        `${subject} contains itself, or is nested more than ${MAX_NESTING_DEPTH} levels deep. ${ALLOWED_TYPES_HINT}`,
        { cause },
      );
    throw cause;
  }
};

/** The byte budget while a value is validated. Each part counts at least one byte, and a string one per character. */
class ByteBudget {
  needsTree = false;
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

/** Types that would arrive as an array, each with its description and what to send instead. */
const ARRAY_LIKE_TYPES = [
  [Set, 'a Set', 'an array'],
  [RegExp, 'a RegExp', 'its text'],
  [Error, 'an Error', 'its message'],
  [Number, 'a Number that was made with "new"', 'the number itself'],
  [String, 'a String that was made with "new"', 'the string itself'],
  [Boolean, 'a Boolean that was made with "new"', 'true or false'],
] as const;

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
      return BigInt.asIntN(64, value) === value || BigInt.asUintN(64, value) === value ? undefined : ' is a bigint of more than 64 bits';
    default:
      return undefined;
  }
};

const findLossInObject = (value: object, byteBudget: ByteBudget): string | undefined => {
  if (Array.isArray(value)) return findLossInItems(value, byteBudget);
  const kind: unknown = value.constructor;
  // Treat the value as a plain object only if it is not iterable, because the `constructor` of an iterator is also `Object`.
  if ((kind === Object || kind === undefined) && !(Symbol.iterator in value)) return findLossInProperties(value, byteBudget);
  if (ArrayBuffer.isView(value)) {
    const unsendable = describeUnsendable(value);
    if (unsendable !== undefined) return ` is ${unsendable}`;
    byteBudget.consume(value.byteLength);
    if (!areNative(value) && kindOf(value) === 'Uint8Array') byteBudget.needsTree = true;
    return undefined;
  }
  const local = inThisRealm(value);
  if (local !== value) return findLoss(local, byteBudget);
  if (value instanceof Date) return undefined;
  if (value instanceof Map || value instanceof Set) {
    if (byteBudget.collections === 'exact') return findLossInCollection(value, byteBudget);
    if (value instanceof Map) return findLossInMap(value, byteBudget);
  }
  // Refuse types that would be decoded as an array, because an `apply` that expects the original type would stop every replica.
  for (const [type, name, instead] of ARRAY_LIKE_TYPES) if (value instanceof type) return ` is ${name} (send ${instead} instead)`;
  if (!(value instanceof ArrayBuffer)) return hasToJSON(value) ? undefined : findLossInInstance(value, byteBudget);
  byteBudget.consume(value.byteLength);
  byteBudget.needsTree = true;
  return undefined;
};

const findLossInCollection = (
  collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>,
  byteBudget: ByteBudget,
): string | undefined => {
  byteBudget.needsTree = true;
  byteBudget.consume(collection.size);
  const isMap = collection instanceof Map;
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
  byteBudget.consume(items.length);
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (typeof item === 'number' && item !== 0) continue;
    if (item === undefined && !(i in items)) byteBudget.needsTree = true;
    const lost = findLoss(item, byteBudget);
    if (lost !== undefined) return `[${i}]${lost}`;
  }
  return undefined;
};

/**
 * Describes the first property of an object that encoding would lose, if any. Functions next to data properties are omitted like methods,
 * but an object with only functions is refused.
 */
const findLossInProperties = (value: object, byteBudget: ByteBudget): string | undefined => {
  let hasData = false;
  let method: string | undefined;
  for (const key in value) {
    if (!Object.hasOwn(value, key)) continue;
    // MessagePack decoders rename this key, because it would otherwise set the object's prototype. The lossless tree preserves it.
    if (key === '__proto__') {
      if (byteBudget.collections !== 'exact') return ' has the key "__proto__" (send an array of keys and values instead)';
      byteBudget.needsTree = true;
    }
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof part !== 'function') byteBudget.consume(1 + key.length);
    byteBudget.noteString(key);
    const lost = findLoss(part, byteBudget);
    if (typeof part === 'function') method ??= `${stepTo(key)}${lost}`;
    else if (lost !== undefined) return `${stepTo(key)}${lost}`;
    else hasData = true;
  }
  return hasData ? undefined : method;
};

/**
 * Describes what encoding a class instance would lose, if anything. An instance is sent as its data properties, of which it may have none;
 * its methods do not count as a loss.
 */
const findLossInInstance = (value: object, byteBudget: ByteBudget): string | undefined => {
  if (value instanceof Promise) return ' is a Promise that was not awaited';
  const data = Object.entries(value).filter(([, part]) => typeof part !== 'function');
  // Look for contents that are not properties only in objects that seem built in: iterable, or without own data. A `Symbol.toStringTag` is
  // no evidence, because a user-defined class may have one and ordinary data.
  const hidden = data.length === 0 || Symbol.iterator in value ? hiddenContents(value) : undefined;
  if (hidden !== undefined) return ` is ${hidden} (send its contents instead)`;
  const hiddenFields = hiddenFieldsOf(value);
  if (hiddenFields !== undefined) return ` is ${hiddenFields}`;
  return findLossInProperties(Object.fromEntries(data), byteBudget);
};

const hasToJSON = (value: object): boolean => typeof (value as { readonly toJSON?: unknown }).toJSON === 'function';
