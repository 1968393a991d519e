import { mutatorsOf } from '@synod/core/internal';
import { isPlainObject } from '../encoding/plain-object.js';

/** Throws the error for a change of `object`, unless that object may change after all. */
export type RefuseChange = (object?: object) => void;

const refusals = new WeakMap<object, RefuseChange>();

const guarded = (method: (...args: unknown[]) => unknown) =>
  function (this: object, ...args: unknown[]): unknown {
    (refusals.get(this) as RefuseChange)(this);
    return method.apply(this, args);
  };

const overridesOf = (prototype: object): { methods: PropertyDescriptorMap; prototype: object } => {
  const methods = Object.fromEntries(
    mutatorsOf(prototype).map((name) => [name, { value: guarded(Reflect.get(prototype, name)), configurable: true }]),
  );
  return { methods, prototype: Object.create(prototype, methods) };
};

const MAP = overridesOf(Map.prototype);
const SET = overridesOf(Set.prototype);
const DATE = overridesOf(Date.prototype);

/** An object that keeps its contents out of reach of a proxy and of `Object.freeze`. */
export type BuiltIn = Map<unknown, unknown> | Set<unknown> | Date;

export const isBuiltIn = (object: object): object is BuiltIn => object instanceof Map || object instanceof Set || object instanceof Date;

/**
 * Makes the methods that change an object throw. Replacing its `prototype` is faster, but makes it differ in a strict comparison, and skips
 * an object that the method has frozen.
 */
export const disableMutators = (object: BuiltIn, refuseChange: RefuseChange, by: 'methods' | 'prototype'): void => {
  const { methods, prototype } = object instanceof Map ? MAP : object instanceof Set ? SET : DATE;
  refusals.set(object, refuseChange);
  if (by === 'methods') Object.defineProperties(object, methods);
  else Reflect.setPrototypeOf(object, prototype);
};

export const hasDisabledMutators = (object: object): boolean => refusals.has(object);

const refuseSharedChange = (): never => {
  throw new TypeError('all subscribers of this node share this object, so it is read-only. Change a copy from structuredClone');
};

/** Freezes decoded data that several subscribers receive. */
export const freezeShared = <Value>(value: Value): Value => {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (isBuiltIn(value)) {
    disableMutators(value, refuseSharedChange, 'methods');
    Object.freeze(value);
    if (!(value instanceof Date)) for (const item of value) freezeShared(item);
  } else if (Array.isArray(value) || isPlainObject(value)) for (const item of Object.values(Object.freeze(value))) freezeShared(item);
  return value;
};
