import { RefusedError } from '../../errors.js';
import { type Codec, msgpack } from '../codec.js';
import { hiddenContents } from './adopter.js';
import { stepTo, stepToKey } from './property-paths.js';

const ALLOWED_TYPES_HINT =
  'Allowed are numbers, strings, booleans, null, bigints of 64 bits, Date, typed arrays such as Uint8Array, and arrays and objects of these. Nothing happened';

/**
 * How a `Map` or `Set` is sent: unchanged (`exact`); a `Map` as a plain object and a `Set` not at all (`maps as objects`); never
 * (`refused`); or only once the log is upgraded (`after upgrade`).
 */
export type CollectionPolicy = 'exact' | 'maps as objects' | 'refused' | 'after upgrade';

/**
 * Returns a validating `msgpack` codec for values from callers. A value with a part that encoding would lose is refused with `RefusedError`
 * (`NOT_PLAIN_DATA`), which names that part. A value that is certain to be too large is refused with `TOO_LARGE` before it is encoded,
 * because a huge sparse array or very many references to one object would block the process. `what` names the value in messages, such as
 * "the command". A `Map` arrives as a plain object, unless `maps` refuses it.
 */
export const plainData = <T>(what: string, maps: 'as objects' | 'refused' = 'as objects'): Codec<T> => {
  const codec = msgpack<T>();
  return {
    ...codec,
    encode(value, most) {
      checkSendable(value, what, most, maps === 'refused' ? 'refused' : 'maps as objects');
      return codec.encode(value);
    },
  };
};

/**
 * Validates a value, throwing the same errors as `plainData`. Returns true if plain MessagePack cannot encode it, because it contains a
 * `Map`, a `Set` or a lone surrogate.
 */
export const checkSendable = (value: unknown, what: string, most: number | undefined, collections: CollectionPolicy): boolean => {
  const byteBudget = new ByteBudget(most ?? Number.POSITIVE_INFINITY, what, collections);
  try {
    const lost = lostIn(value, byteBudget);
    if (lost === undefined) return byteBudget.needsTree;
    const allowed = collections === 'exact' ? ALLOWED_TYPES_HINT.replace('Date,', 'Date, Map, Set,') : ALLOWED_TYPES_HINT;
    throw new RefusedError('NOT_PLAIN_DATA', `${what}${lost}, which cannot be sent. ${allowed}`);
  } catch (cause) {
    // A `RangeError` here is a stack overflow.
    if (cause instanceof RangeError)
      throw new RefusedError('NOT_PLAIN_DATA', `${what} contains itself, or is nested too deep. ${ALLOWED_TYPES_HINT}`, { cause });
    throw cause;
  }
};

/** The remaining byte budget while a value is validated. Each part counts at least one byte, and a string one per character. */
class ByteBudget {
  needsTree = false;
  #left: number;

  constructor(
    private readonly most: number,
    private readonly what: string,
    readonly collections: CollectionPolicy,
  ) {
    this.#left = most;
  }

  noteText(text: string): void {
    if (this.collections === 'exact' && !text.isWellFormed()) this.needsTree = true;
  }

  take(bytes: number): void {
    this.#left -= bytes;
    if (this.#left >= 0) return;
    throw new RefusedError(
      'TOO_LARGE',
      `${/^[aeiou]/.test(this.what) ? 'an' : 'a'} ${this.what} of more than ${this.most} bytes; at most ${this.most} are allowed. Nothing was sent`,
    );
  }
}

/** Types that would arrive as an array, each with its description and what to send instead. */
const ARRAY_LIKE_TYPES = [
  [Set, 'a Set', 'an array'],
  [RegExp, 'a RegExp', 'its text'],
  [Error, 'an Error', 'its message'],
  [Number, 'a Number that was made with "new"', 'the number itself'],
  [String, 'a String that was made with "new"', 'the text itself'],
  [Boolean, 'a Boolean that was made with "new"', 'true or false'],
] as const;

/** Returns the path and a description of the first part of `value` that encoding would lose, if any. */
const lostIn = (value: unknown, byteBudget: ByteBudget): string | undefined => {
  switch (typeof value) {
    case 'string':
      byteBudget.take(value.length);
      byteBudget.noteText(value);
      return undefined;
    case 'object':
      return value === null ? undefined : lostInObject(value, byteBudget);
    case 'function':
    case 'symbol':
      return ` is a ${typeof value}`;
    case 'bigint':
      return BigInt.asIntN(64, value) === value || BigInt.asUintN(64, value) === value ? undefined : ' is a bigint of more than 64 bits';
    default:
      return undefined;
  }
};

const lostInObject = (value: object, byteBudget: ByteBudget): string | undefined => {
  if (Array.isArray(value)) return lostInItems(value, byteBudget);
  const kind: unknown = value.constructor;
  // Exclude iterators, whose `constructor` is also `Object`.
  if ((kind === Object || kind === undefined) && !(Symbol.iterator in value)) return lostInEntries(value, byteBudget);
  if (ArrayBuffer.isView(value)) {
    byteBudget.take(value.byteLength);
    return undefined;
  }
  if (value instanceof Date) return undefined;
  if (value instanceof Map || value instanceof Set) {
    if (byteBudget.collections === 'exact') return lostInCollection(value, byteBudget);
    if (byteBudget.collections === 'after upgrade')
      return ` is a ${value instanceof Map ? 'Map' : 'Set'} (the log of this group has an older format: call upgrade() first)`;
    if (value instanceof Map) return lostInMap(value, byteBudget);
  }
  // An `apply` that expects the original type would stop every replica.
  for (const [type, name, instead] of ARRAY_LIKE_TYPES) if (value instanceof type) return ` is ${name} (send ${instead} instead)`;
  return value instanceof ArrayBuffer || hasOwnForm(value) ? undefined : lostInInstance(value, byteBudget);
};

const lostInCollection = (collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>, byteBudget: ByteBudget): string | undefined => {
  byteBudget.needsTree = true;
  byteBudget.take(collection.size);
  const isMap = collection instanceof Map;
  for (const [key, part] of collection.entries()) {
    const inKey = lostIn(key, byteBudget);
    if (inKey !== undefined) return `${isMap ? '.keys()' : ''}[…]${inKey}`;
    const inPart = isMap ? lostIn(part, byteBudget) : undefined;
    if (inPart !== undefined) return `${typeof key === 'object' ? '.get(…)' : stepToKey(key)}${inPart}`;
  }
  return undefined;
};

const lostInMap = (map: ReadonlyMap<unknown, unknown>, byteBudget: ByteBudget): string | undefined => {
  if (byteBudget.collections === 'refused') return ' is a Map (send an object, or an array of keys and values, instead)';
  for (const key of map.keys())
    if (typeof key === 'object') return ' is a Map with keys that are no texts (send an array of keys and values instead)';
  return lostInEntries(Object.fromEntries(map), byteBudget);
};

const lostInItems = (items: readonly unknown[], byteBudget: ByteBudget): string | undefined => {
  byteBudget.take(items.length);
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (typeof item === 'number') continue;
    const lost = lostIn(item, byteBudget);
    if (lost !== undefined) return `[${i}]${lost}`;
  }
  return undefined;
};

/** Checks an object's properties. Functions next to data properties are omitted, like methods. An object with only functions is refused. */
const lostInEntries = (value: object, byteBudget: ByteBudget): string | undefined => {
  let hasData = false;
  let method: string | undefined;
  for (const key in value) {
    if (!Object.hasOwn(value, key)) continue;
    // Decoders rename this key, because it would otherwise set the object's prototype.
    if (key === '__proto__') return ' has the key "__proto__" (send an array of keys and values instead)';
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof part !== 'function') byteBudget.take(1 + key.length);
    byteBudget.noteText(key);
    const lost = lostIn(part, byteBudget);
    if (typeof part === 'function') method ??= `${stepTo(key)}${lost}`;
    else if (lost !== undefined) return `${stepTo(key)}${lost}`;
    else hasData = true;
  }
  return hasData ? undefined : method;
};

/** Checks a class instance, which is sent as its data properties without its methods. It need not have any data. */
const lostInInstance = (value: object, byteBudget: ByteBudget): string | undefined => {
  if (value instanceof Promise) return ' is a Promise that was not awaited';
  const data = Object.entries(value).filter(([, part]) => typeof part !== 'function');
  // A user-defined class may have a `Symbol.toStringTag` and ordinary data. Built-in classes are iterable, or have no own properties.
  const hidden = data.length === 0 || Symbol.iterator in value ? hiddenContents(value) : undefined;
  if (hidden !== undefined) return ` is ${hidden} (send its contents instead)`;
  if (data.length === 0 && inheritsGetter(value)) return ' has only getters, so it would arrive empty (send its contents instead)';
  return lostInEntries(Object.fromEntries(data), byteBudget);
};

/** Returns true if the object inherits a getter. The root prototype is ignored, because it gives all objects the `__proto__` getter. */
const inheritsGetter = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  const names = Object.getOwnPropertyNames(prototype);
  return names.some((name) => Object.getOwnPropertyDescriptor(prototype, name)?.get !== undefined) || inheritsGetter(prototype);
};

const hasOwnForm = (value: object): boolean => typeof (value as { readonly toJSON?: unknown }).toJSON === 'function';
