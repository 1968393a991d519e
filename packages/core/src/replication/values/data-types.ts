import { areNative } from '../../encoding/native-bytes.js';
import { nodeProcess } from '../../node-process.js';
import { isDense, kindOf } from './plain-data.js';
import { type Binary, bufferOf } from './shared-bytes.js';
import { TEMPORAL_TYPES } from './temporal-values.js';

/*
 * The one list of the objects that values, durable actors, arguments and results may hold, beside all primitives but symbols. Anything else
 * is refused, so a type that JavaScript gains cannot be converted by accident.
 */

export const BINARY_TYPES = [
  'ArrayBuffer',
  'Buffer',
  'DataView',
  'Int8Array',
  'Uint8Array',
  'Uint8ClampedArray',
  'Int16Array',
  'Uint16Array',
  'Int32Array',
  'Uint32Array',
  'Float16Array',
  'Float32Array',
  'Float64Array',
  'BigInt64Array',
  'BigUint64Array',
] as const;

export const DATA_TYPES = ['Object', 'Array', 'Map', 'Set', 'Date', ...BINARY_TYPES, ...TEMPORAL_TYPES] as const;
export type DataType = (typeof DATA_TYPES)[number];

const TYPE_NAMES = new Set<string>(DATA_TYPES);

/**
 * Recognizes the `Object.prototype` of any realm, and the temporary prototype of a stored record. Under Jest, `fetch` and `structuredClone`
 * return objects of another realm.
 */
const isObjectPrototype = (prototype: object): boolean =>
  Object.hasOwn(prototype, 'constructor') && prototype.constructor?.name === 'Object';

/** Returns true for an object that inherits from `Object` alone, or inherits no members at all, like Fastify's `query` and `params`. */
export const isPlainObject = (value: unknown): value is Record<string, unknown> => {
  if (typeof value !== 'object' || value === null) return false;
  let prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || (prototype !== null && isObjectPrototype(prototype))) return true;
  // Listing the members of a class such as `Map` is slow, so look for its constructor first.
  while (prototype !== null && !Object.hasOwn(prototype, 'constructor') && Reflect.ownKeys(prototype).length === 0)
    prototype = Object.getPrototypeOf(prototype);
  return prototype === null;
};

/** The type that each recognized class creates. */
const TYPES_BY_CLASS = new WeakMap<object, string>();

/** Returns true if `type` is the built-in class `name` of any realm, or has replaced that global, as the `Date` of fake timers does. */
const isBuiltInClass = (type: unknown, name: string): boolean => {
  if (typeof type !== 'function') return false;
  if (TYPES_BY_CLASS.get(type) === name) return true;
  const path = name.split('.');
  const isGlobal = type === path.reduce<unknown>((parent, key) => Reflect.get(Object(parent), key), globalThis);
  if (!isGlobal && !(type.name === path.at(-1) && /\[native code\]\s*\}$/.test(Function.prototype.toString.call(type)))) return false;
  TYPES_BY_CLASS.set(type, name);
  return true;
};

/** Returns the listed type of an object of any realm. Returns undefined for any other object, including an instance of a subclass. */
export const dataTypeOf = (value: object): DataType | undefined => {
  const prototype: unknown = Object.getPrototypeOf(value);
  // Each realm's `Array.prototype` is itself an array, unlike the prototype of a subclass.
  if (Array.isArray(value)) return Array.isArray(prototype) ? 'Array' : undefined;
  if (prototype === Object.prototype) return ArrayBuffer.isView(value) ? undefined : 'Object';
  const kind = kindOf(value);
  if (kind === 'Object') return isPlainObject(value) && !ArrayBuffer.isView(value) ? 'Object' : undefined;
  if (kind === 'Uint8Array' && areNative(value as Uint8Array)) return 'Buffer';
  return TYPE_NAMES.has(kind) && isBuiltInClass(value.constructor, kind) ? (kind as DataType) : undefined;
};

/**
 * Describes why an object would not come back as the same type with the same contents, such as ` is a RegExp`. Returns undefined if it
 * would. The objects within it need their own checks.
 */
export const problemOf = (value: object, type = dataTypeOf(value)): string | undefined => {
  if (type === undefined) return ` is ${describeUnlisted(value)}`;
  const symbol = symbolKeyOf(value);
  if (symbol !== undefined) return lostKeyProblem(symbol);
  if (type === 'Object') {
    const names = Object.getOwnPropertyNames(value);
    if (names.length === Object.keys(value).length) return undefined;
    return ` has the property ${names.find((name) => !isEnumerable(value, name))}, which is not enumerable`;
  }
  if (type === 'ArrayBuffer' || ArrayBuffer.isView(value)) {
    const { detached, resizable, growable } = bufferOf(value as Binary) as Partial<ArrayBuffer & SharedArrayBuffer>;
    if (detached) return ' has a buffer that was transferred';
    if (resizable || growable) return ' has a resizable buffer (use a copy of fixed length)';
  }
  const key = namedKeyOf(value, type);
  return key === undefined ? undefined : lostKeyProblem(key);
};

export const lostKeyProblem = (key: string | symbol): string =>
  ` has the key ${String(key)} (symbol keys and the properties of a collection or date are not kept)`;

export const withArticle = (kind: string): string => `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`;

const describeUnlisted = (value: object): string => {
  const kind = kindOf(value);
  if (kind === 'Promise') return 'a Promise that was not awaited';
  if (!TYPE_NAMES.has(kind)) return withArticle(kind);
  const name: unknown = value.constructor?.name;
  const what = name === 'Object' ? 'an object with a prototype of its own' : `an instance of ${name || 'a class'}`;
  return `${what} (convert it to plain data)`;
};

const isEnumerable = (value: object, key: PropertyKey): boolean => Object.prototype.propertyIsEnumerable.call(value, key);

/** Libraries hide their own marks, which are no data. */
const symbolKeyOf = (value: object): symbol | undefined => {
  for (const key of Object.getOwnPropertySymbols(value)) if (isEnumerable(value, key)) return key;
  return undefined;
};

/** It compares the properties of typed arrays without listing their indices. `deep-equal-support.ts` later replaces the export. */
const isDeepStrictEqual = nodeProcess()?.getBuiltinModule?.('node:util').isDeepStrictEqual;

/**
 * Returns a property of any object but a plain one. Listing keys creates a string for each index, which takes twenty times
 * as long as these checks, so the hidden properties of arrays count as marks.
 */
const namedKeyOf = (value: object, type: DataType): string | undefined => {
  if (Array.isArray(value)) {
    if (!isDense(value)) return Object.keys(value).find((key) => !isKeptSparseKey(value, key));
    if (Object.values(value).length === value.length) return undefined;
  } else if (ArrayBuffer.isView(value) && type !== 'DataView') {
    // msgpackr and cbor-x cache a view on the bytes that they decode.
    const { dataView } = value as { readonly dataView?: unknown };
    const cache = dataView instanceof DataView && dataView.buffer === value.buffer ? { dataView } : {};
    if (isDeepStrictEqual?.(value, Object.assign(Uint8Array.prototype.subarray.call(value), cache))) return undefined;
    return Object.keys(value).find((key) => isNamedKey(value, key) && !Object.hasOwn(cache, key));
  } else return Object.getOwnPropertyNames(value).find((name) => !isHiddenMethod(value, name));
  return Object.keys(value).find((key) => isNamedKey(value, key));
};

/** Returns true if the copy of a sparse array has this property. Only the result of `String.prototype.match` keeps its named ones. */
export const isKeptSparseKey = (items: object, key: string): boolean =>
  key === 'length' || /^\d+$/.test(key) || Object.hasOwn(items, 'index');

const isNamedKey = (items: object, key: string): boolean =>
  String(Number(key) >>> 0) !== key || Number(key) >= (items as readonly unknown[]).length;

/** The guards of Synod and of immer override the methods of a collection or date in this way. */
const isHiddenMethod = (object: object, name: string): boolean => {
  const { enumerable, get, value } = Object.getOwnPropertyDescriptor(object, name) as PropertyDescriptor;
  return !enumerable && typeof (get ?? value) === 'function';
};
