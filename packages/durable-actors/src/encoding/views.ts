import { convertForDeepEqual, inThisRealm, problemOf } from '@synod/core/internal';
import { isPlainObject } from './plain-object.js';

/** The key under which a view, which is a proxy for an object of a state, returns that object. */
export const VIEW_TARGET = Symbol('target');

/** Exceeds the depth that the codecs accept, and fits on the stack. */
export const MAX_DEPTH = 1100;

/** Returns the object behind a view, or undefined for any other object. */
export const targetOf = (object: object): object | undefined => (object as { [VIEW_TARGET]?: object })[VIEW_TARGET];

/** Sets a property like an assignment, but treats `__proto__` as an ordinary key. */
export const setOwn = (object: object, key: PropertyKey, value: unknown): void => {
  if (key === '__proto__') Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
  else (object as Record<PropertyKey, unknown>)[key] = value;
};

/**
 * Copies data, so that it contains no views, and objects that it shares stay shared. `isData` is false if it has an object that cannot
 * be stored. Class instances, binary data and objects of `Temporal` are not copied. The copy is abandoned if it `isOversized`: if its items, characters and bytes exceed `maxSize`.
 */
export const copyWithoutViews = <Value>(
  root: Value,
  maxSize = Number.POSITIVE_INFINITY,
  copies = new Map<object, object>(),
): { copy: Value; isData: boolean; hasViews: boolean; isOversized: boolean } => {
  let isData = true;
  let hasViews = false;
  let room = maxSize;
  const visit = (given: unknown, depth: number): unknown => {
    room -= typeof given === 'string' ? 1 + given.length : 1;
    if (typeof given !== 'object' || given === null || room < 0) return given;
    const value = targetOf(given) ?? given;
    hasViews ||= value !== given;
    if (copies.has(value) || depth > MAX_DEPTH) return copies.get(value) ?? value;
    // Holes do not count. Listing the keys of a long array would take much memory.
    if (Array.isArray(value) && value.length > room && value.slice(0, room + 1).filter(() => true).length > room) room = -1;
    if (room < 0) return value;
    isData &&= problemOf(value) === undefined;
    if (Array.isArray(value) || (isPlainObject(value) && !(Symbol.iterator in value))) {
      const copy = Array.isArray(value) ? new Array(value.length) : Object.getPrototypeOf(value) === null ? Object.create(null) : {};
      // Only a record with the temporary prototype is an `Object` without a constructor.
      hasViews ||= value.constructor === undefined && value instanceof Object;
      copies.set(value, copy);
      for (const key of Object.keys(value)) if (room >= 0) setOwn(copy, key, visit((value as Record<string, unknown>)[key], depth + 1));
      return copy;
    }
    const local = inThisRealm(value);
    if (local instanceof Map) {
      const copy = new Map();
      copies.set(value, copy);
      for (const [key, item] of local) if (room >= 0) copy.set(visit(key, depth + 1), visit(item, depth + 1));
    } else if (local instanceof Set) {
      const copy = new Set();
      copies.set(value, copy);
      for (const item of local) if (room >= 0) copy.add(visit(item, depth + 1));
    } else if (local instanceof Date) copies.set(value, new Date(local.getTime()));
    else if (local instanceof ArrayBuffer || ArrayBuffer.isView(local)) {
      // The length of a `DataView` throws once its buffer has been transferred.
      if (isData) room -= local.byteLength;
      copies.set(value, value);
    }
    return copies.get(value) ?? value;
  };
  return { copy: visit(root, 0) as Value, isData, hasViews, isOversized: room < 0 };
};

let areBuiltInsWrapped = false;

/** Wraps the global `structuredClone`, which refuses proxies, and `isDeepStrictEqual`, so that they accept views. */
export const supportViewsInBuiltIns = (): void => {
  if (areBuiltInsWrapped) return;
  areBuiltInsWrapped = true;
  convertForDeepEqual((data) => {
    const { copy, hasViews } = copyWithoutViews(data);
    return hasViews ? copy : data;
  });
  const clone = globalThis.structuredClone;
  globalThis.structuredClone = (value, ...options) => {
    try {
      return clone(value, ...options);
    } catch (error) {
      if ((error as Error | undefined)?.name !== 'DataCloneError') throw error;
      return clone(copyWithoutViews(value).copy, ...options);
    }
  };
};
