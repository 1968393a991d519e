import { RefusedError } from '../errors.js';
import { type Codec, msgpack } from './codec.js';
import { stepTo, stepToKey } from './parts.js';
import { hiddenContents } from './values/adopter.js';

const ALLOWED =
  'Allowed are numbers, strings, booleans, null, bigints of 64 bits, Date, typed arrays such as Uint8Array, and arrays and objects of these. Nothing happened';

/**
 * How a `Map` or `Set` is sent: unchanged (`exact`); a `Map` as a plain object and a `Set` not at all (`maps as objects`); never
 * (`refused`); or only once the log is upgraded (`after upgrade`).
 */
export type Collections = 'exact' | 'maps as objects' | 'refused' | 'after upgrade';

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
export const checkSendable = (value: unknown, what: string, most: number | undefined, collections: Collections): boolean => {
  const room = new Room(most ?? Number.POSITIVE_INFINITY, what, collections);
  try {
    const lost = lostIn(value, room);
    if (lost === undefined) return room.needsTree;
    const allowed = collections === 'exact' ? ALLOWED.replace('Date,', 'Date, Map, Set,') : ALLOWED;
    throw new RefusedError('NOT_PLAIN_DATA', `${what}${lost}, which cannot be sent. ${allowed}`);
  } catch (cause) {
    // A `RangeError` here is a stack overflow.
    if (cause instanceof RangeError)
      throw new RefusedError('NOT_PLAIN_DATA', `${what} contains itself, or is nested too deep. ${ALLOWED}`, { cause });
    throw cause;
  }
};

/** The remaining byte budget while a value is validated. Each part counts at least one byte, and a string one per character. */
class Room {
  needsTree = false;
  #left: number;

  constructor(
    private readonly most: number,
    private readonly what: string,
    readonly collections: Collections,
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
const OTHERWISE = [
  [Set, 'a Set', 'an array'],
  [RegExp, 'a RegExp', 'its text'],
  [Error, 'an Error', 'its message'],
  [Number, 'a Number that was made with "new"', 'the number itself'],
  [String, 'a String that was made with "new"', 'the text itself'],
  [Boolean, 'a Boolean that was made with "new"', 'true or false'],
] as const;

/** Returns the path and a description of the first part of `value` that encoding would lose, if any. */
const lostIn = (value: unknown, room: Room): string | undefined => {
  switch (typeof value) {
    case 'string':
      room.take(value.length);
      room.noteText(value);
      return undefined;
    case 'object':
      return value === null ? undefined : lostInObject(value, room);
    case 'function':
    case 'symbol':
      return ` is a ${typeof value}`;
    case 'bigint':
      return BigInt.asIntN(64, value) === value || BigInt.asUintN(64, value) === value ? undefined : ' is a bigint of more than 64 bits';
    default:
      return undefined;
  }
};

const lostInObject = (value: object, room: Room): string | undefined => {
  if (Array.isArray(value)) return lostInItems(value, room);
  const kind: unknown = value.constructor;
  // Exclude iterators, whose `constructor` is also `Object`.
  if ((kind === Object || kind === undefined) && !(Symbol.iterator in value)) return lostInEntries(value, room);
  if (ArrayBuffer.isView(value)) {
    room.take(value.byteLength);
    return undefined;
  }
  if (value instanceof Date) return undefined;
  if (value instanceof Map || value instanceof Set) {
    if (room.collections === 'exact') return lostInCollection(value, room);
    if (room.collections === 'after upgrade')
      return ` is a ${value instanceof Map ? 'Map' : 'Set'} (the log of this group has an older format: call upgrade() first)`;
    if (value instanceof Map) return lostInMap(value, room);
  }
  // An `apply` that expects the original type would stop every replica.
  for (const [type, name, instead] of OTHERWISE) if (value instanceof type) return ` is ${name} (send ${instead} instead)`;
  return value instanceof ArrayBuffer || hasOwnForm(value) ? undefined : lostInInstance(value, room);
};

const lostInCollection = (collection: ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>, room: Room): string | undefined => {
  room.needsTree = true;
  room.take(collection.size);
  const isMap = collection instanceof Map;
  for (const [key, part] of collection.entries()) {
    const inKey = lostIn(key, room);
    if (inKey !== undefined) return `${isMap ? '.keys()' : ''}[…]${inKey}`;
    const inPart = isMap ? lostIn(part, room) : undefined;
    if (inPart !== undefined) return `${typeof key === 'object' ? '.get(…)' : stepToKey(key)}${inPart}`;
  }
  return undefined;
};

const lostInMap = (map: ReadonlyMap<unknown, unknown>, room: Room): string | undefined => {
  if (room.collections === 'refused') return ' is a Map (send an object, or an array of keys and values, instead)';
  for (const key of map.keys())
    if (typeof key === 'object') return ' is a Map with keys that are no texts (send an array of keys and values instead)';
  return lostInEntries(Object.fromEntries(map), room);
};

const lostInItems = (items: readonly unknown[], room: Room): string | undefined => {
  room.take(items.length);
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (typeof item === 'number') continue;
    const lost = lostIn(item, room);
    if (lost !== undefined) return `[${i}]${lost}`;
  }
  return undefined;
};

/** Checks an object's properties. Functions next to data properties are omitted, like methods. An object with only functions is refused. */
const lostInEntries = (value: object, room: Room): string | undefined => {
  let hasData = false;
  let method: string | undefined;
  for (const key in value) {
    if (!Object.hasOwn(value, key)) continue;
    // Decoders rename this key, because it would otherwise set the object's prototype.
    if (key === '__proto__') return ' has the key "__proto__" (send an array of keys and values instead)';
    const part = (value as Readonly<Record<string, unknown>>)[key];
    if (typeof part !== 'function') room.take(1 + key.length);
    room.noteText(key);
    const lost = lostIn(part, room);
    if (typeof part === 'function') method ??= `${stepTo(key)}${lost}`;
    else if (lost !== undefined) return `${stepTo(key)}${lost}`;
    else hasData = true;
  }
  return hasData ? undefined : method;
};

/** Checks a class instance, which is sent as its data properties without its methods. It need not have any data. */
const lostInInstance = (value: object, room: Room): string | undefined => {
  if (value instanceof Promise) return ' is a Promise that was not awaited';
  const data = Object.entries(value).filter(([, part]) => typeof part !== 'function');
  // A user-defined class may have a `Symbol.toStringTag` and ordinary data. Built-in classes are iterable, or have no own properties.
  const hidden = data.length === 0 || Symbol.iterator in value ? hiddenContents(value) : undefined;
  if (hidden !== undefined) return ` is ${hidden} (send its contents instead)`;
  if (data.length === 0 && inheritsGetter(value)) return ' has only getters, so it would arrive empty (send its contents instead)';
  return lostInEntries(Object.fromEntries(data), room);
};

/** Returns true if the object inherits a getter. The root prototype is ignored, because it gives all objects the `__proto__` getter. */
const inheritsGetter = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  const names = Object.getOwnPropertyNames(prototype);
  return names.some((name) => Object.getOwnPropertyDescriptor(prototype, name)?.get !== undefined) || inheritsGetter(prototype);
};

const hasOwnForm = (value: object): boolean => typeof (value as { readonly toJSON?: unknown }).toJSON === 'function';
