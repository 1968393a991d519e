import { RefusedError } from '@synod/core';
import { type BuiltInAccess, InheritedMembers, isTemporal } from '@synod/core/internal';
import { getterError, ObjectSurvey } from '../encoding/object-survey.js';
import { markPermanent } from '../encoding/permanent-error.js';
import { isPlainObject } from '../encoding/plain-object.js';
import { type EncodingHint, minJsonSize } from '../encoding/values.js';
import { copyWithoutViews, MAX_DEPTH, setOwn, supportViewsInBuiltIns, targetOf, VIEW_TARGET } from '../encoding/views.js';
import { type BuiltIn, disableMutators, hasDisabledMutators, isBuiltIn, type RefuseChange } from './read-only-objects.js';

type Data = Record<PropertyKey, unknown>;
type Method = (this: unknown, ...args: unknown[]) => unknown;

const GUARD = Symbol('guard');
/** After a longer string, the size of the state is estimated before it is encoded. */
const MAX_UNCHECKED_CHARACTERS = 1024;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const isArrayKey = (key: PropertyKey): boolean => typeof key !== 'string' || key === 'length' || String(Number(key) >>> 0) === key;

const isCollection = (object: object): object is Map<unknown, unknown> | Set<unknown> => object instanceof Map || object instanceof Set;

const itemsOf = (object: object): unknown[] => (isCollection(object) ? [...object.values()] : Object.values(object));

/** Unlike `Object.isFrozen`, it takes constant time. */
const isFrozenProperty = (object: object, key: PropertyKey): boolean =>
  !Object.isExtensible(object) && Reflect.getOwnPropertyDescriptor(object, key)?.writable === false;

export const methodAsDataError = (): RefusedError => {
  const problem = 'a key such as "constructor" or "toString" names an inherited method, which was used as data of the state';
  return new RefusedError('BAD_KEY', `${problem}. Check for it with Object.hasOwn, or keep arbitrary keys in a Map`);
};

const refuseMethod = (): never => {
  throw markPermanent(methodAsDataError());
};

const refuseSymbolKey = (key: symbol): never => {
  throw markPermanent(
    new RefusedError('LOST_WRITE', `the state stores no symbol keys, so ${String(key)} would be lost. Use a string as the key`),
  );
};

const refuseArrayKey = (key: PropertyKey): never => {
  const problem = `an array of the state stores only its items, so its property ${JSON.stringify(key)} would be lost`;
  throw markPermanent(new RefusedError('LOST_WRITE', `${problem}. Use an index, or keep keys in an object or Map`));
};

/** Throws `RefusedError` (`LOST_WRITE`) if an object has a symbol key. Libraries hide their own marks, which are no data. */
const checkSymbolKeys = (object: object): void => {
  for (const key of Object.getOwnPropertySymbols(object)) if (Object.prototype.propertyIsEnumerable.call(object, key)) refuseSymbolKey(key);
};

/** The guard of each record that has the temporary prototype. */
const GUARDS = new WeakMap<object, StateGuard>();
const MEMBERS = new InheritedMembers(
  refuseMethod,
  (record, value, key) => {
    if (typeof key === 'symbol') refuseSymbolKey(key);
    if (isObject(value)) GUARDS.get(record)?.protectRecords(value);
  },
  (record) => GUARDS.get(record)?.access,
);

/**
 * Gives a method its access to a loaded state, through views that are created as it reaches each object. The views hide inherited members
 * (`InheritedMembers`), and refuse changes once the guard is closed, also through references that the method has kept.
 *
 * An object that the method puts into the state gets no view. It keeps its identity, and may belong to other code, such as a service.
 * Instead, its records get a temporary prototype with the same keys. An async method may pass them to libraries that check prototypes, so
 * there a record with fields gets it only when it is read back from the state.
 */
export class StateGuard implements ProxyHandler<Data>, EncodingHint {
  /** The array methods that run on the array itself, because moving its items through a view would create a view for each. */
  static readonly #ARRAY_MUTATORS = new Map(
    ['push', 'pop', 'shift', 'unshift', 'splice'].map((name): [PropertyKey, unknown] => {
      const method: Method = Reflect.get(Array.prototype, name);
      const direct = function (this: Data, ...args: unknown[]): unknown {
        const guard = this[GUARD] as StateGuard | undefined;
        if (guard === undefined) return method.apply(this, args);
        guard.#refuseChange?.(targetOf(this));
        guard.isWritten = true;
        for (let i = 0; i < args.length; i++) args[i] = guard.adopt(args[i], targetOf(this));
        const result = method.apply(targetOf(this), args);
        return name === 'splice' ? (result as unknown[]).map((item) => guard.view(item)) : guard.view(result);
      };
      return [name, MEMBERS.standInFor(direct)];
    }),
  );

  /** True after any write through a view. Collections, dates and bytes change without one. */
  isWritten = false;
  /** What the method sees in place of each object that it has reached. An object that it has assigned maps to `undefined`. */
  readonly #views = new Map<object, object | undefined>();
  #builtIns: BuiltIn[] | undefined;
  /** The assigned records that have the temporary prototype until the guard is closed. */
  #records: object[] | undefined;
  /** The assigned objects that an async method has read back. */
  #readBack: Set<object> | undefined;
  /** The objects and views that the method has assigned. */
  #assigned: object[] | undefined;
  #survey: ObjectSurvey | undefined;
  /** True while the method has changed the loaded objects only by assigning primitives of JSON, and the objects in `#assigned`. */
  #hasOnlyAssigned = true;
  /** The copies of the read-only objects that the method has assigned, such as parts of the result of `stateOf`. */
  #copies: Map<object, object> | undefined;
  #refuseChange: RefuseChange | undefined;

  /** With `refuseChange`, the guard is closed from the start. */
  constructor(
    readonly access: BuiltInAccess | undefined,
    refuseChange?: RefuseChange,
    private readonly isAsync = false,
  ) {
    this.#refuseChange = refuseChange;
    supportViewsInBuiltIns();
  }

  /** True if a state that was loaded from JSON still is JSON. */
  get isJson(): boolean {
    return this.#hasOnlyAssigned && this.#assigned === undefined;
  }

  /** False if the method has put no object into a second place. It reaches those of the loaded state only through views. */
  get mayShare(): boolean {
    return this.#surveyOfAssigned?.isPlainTree === false;
  }

  get mayLoseProperties(): boolean {
    return !this.#hasOnlyAssigned || this.mayShare;
  }

  /** Read it only once the method has ended. */
  get #surveyOfAssigned(): ObjectSurvey | undefined {
    return this.#assigned && (this.#survey ??= new ObjectSurvey(this.#assigned));
  }

  /** From now on, each change calls `refuseChange`. */
  close(refuseChange: () => never): void {
    this.#refuseChange = refuseChange;
    if (this.#builtIns !== undefined) for (const each of this.#builtIns) disableMutators(each, refuseChange, 'prototype');
    if (this.#records !== undefined) for (const each of this.#records) Reflect.setPrototypeOf(each, Object.prototype);
  }

  /** Throws `RefusedError` (`LOST_WRITE`) if the method has set a property of a collection or date, as in `map[key] = value`. */
  checkBuiltIns(): void {
    for (const builtIn of this.#builtIns ?? [])
      for (const key of Object.keys(builtIn)) {
        const problem = `a Map, Set or Date of the state stores no properties, so ${JSON.stringify(key)} would be lost`;
        throw markPermanent(new RefusedError('LOST_WRITE', `${problem}. Use its methods, such as map.set(key, value)`));
      }
  }

  /** Throws `RefusedError` (`NOT_PLAIN_DATA`) if the method has put an object with a getter into `state`. */
  checkGetters(state: object): void {
    this.#surveyOfAssigned?.refuseGetters(state);
    if (this.#builtIns !== undefined) new ObjectSurvey(this.#builtIns).refuseGetters(state);
  }

  /** Returns what the method sees in place of a value of the state. */
  view<Value>(value: Value): Value {
    if (!isObject(value)) return value;
    let view = this.#views.get(value);
    if (view !== undefined) return view as Value;
    if (!this.#views.has(value)) view = this.#createView(value);
    else if (this.#refuseChange !== undefined) view = this.view(copyWithoutViews(value).copy);
    else {
      if (this.isAsync) this.protectRecords(value, 'all', (this.#readBack ??= new Set()));
      return value;
    }
    this.#views.set(value, view);
    return view as Value;
  }

  /** Returns what to store for a value that the method assigns to `target`. */
  adopt(value: unknown, target?: object): unknown {
    if (this.#refuseChange !== undefined) {
      this.#refuseChange(target);
      // The target has become part of the method's own state.
      if (isObject(value) && !this.#views.has(value)) this.#views.set(value, value);
      return value;
    }
    this.isWritten = true;
    if (!isObject(value)) {
      this.#hasOnlyAssigned &&= minJsonSize(value, 0) <= MAX_UNCHECKED_CHARACTERS;
      return value;
    }
    if (this.#isReadOnly(value)) return this.adopt(this.#ownCopyOf(value));
    (this.#assigned ??= []).push(value);
    if ((value as Data)[GUARD] === this) return targetOf(value);
    if (this.#views.get(value) !== undefined) return value;
    this.#views.set(value, undefined);
    this.protectRecords(value);
    return value;
  }

  get(target: Data, key: PropertyKey): unknown {
    if (typeof key === 'symbol' && (key === VIEW_TARGET || key === GUARD)) return key === GUARD ? this : target;
    const value = target[key];
    if (typeof value === 'function' && !Object.hasOwn(target, key)) {
      if (typeof key !== 'string') return value;
      return (Array.isArray(target) && StateGuard.#ARRAY_MUTATORS.get(key)) || MEMBERS.get(target, key, value, this.access);
    }
    if (!isObject(value)) return value;
    if (key === '__proto__' && !Object.hasOwn(target, key)) return undefined;
    // A proxy must return the very value of a frozen property.
    return this.#refuseChange !== undefined && isFrozenProperty(target, key) ? value : this.view(value);
  }

  has(target: Data, key: PropertyKey): boolean {
    return Array.isArray(target) ? key in target : Object.hasOwn(target, key);
  }

  /** A descriptor holds the object itself, so any write may follow. A view in its place would make `Object.keys` create one for each key. */
  getOwnPropertyDescriptor(target: Data, key: PropertyKey): PropertyDescriptor | undefined {
    const descriptor = Reflect.getOwnPropertyDescriptor(target, key);
    if (isObject(descriptor?.value)) {
      this.isWritten = true;
      this.#hasOnlyAssigned = false;
    }
    return descriptor;
  }

  set(target: Data, key: PropertyKey, value: unknown): boolean {
    MEMBERS.checkAssignment(key, value, this.access);
    const stored = this.adopt(value, target);
    if (typeof key === 'symbol') refuseSymbolKey(key);
    if (Array.isArray(target)) {
      if (!isArrayKey(key)) refuseArrayKey(key);
      // A new length, or an index beyond it, may leave holes.
      this.#hasOnlyAssigned &&= Number(key) <= target.length;
    }
    setOwn(target, key, stored);
    return true;
  }

  defineProperty(target: Data, key: PropertyKey, descriptor: PropertyDescriptor): boolean {
    this.#refuseChange?.(target);
    this.isWritten = true;
    this.#hasOnlyAssigned = false;
    if (typeof key === 'symbol' && descriptor.enumerable) refuseSymbolKey(key);
    if (typeof key === 'string' && (descriptor.get ?? descriptor.set) !== undefined) throw getterError(`the state's property ${key}`);
    if (isObject(descriptor.value)) this.adopt(descriptor.value, target);
    return Reflect.defineProperty(target, key, descriptor);
  }

  deleteProperty(target: Data, key: PropertyKey): boolean {
    this.#refuseChange?.(target);
    this.isWritten = true;
    this.#hasOnlyAssigned &&= !Array.isArray(target);
    return Reflect.deleteProperty(target, key);
  }

  /** Stores the views in the object, because its properties may be frozen next. */
  preventExtensions(target: Data): boolean {
    if (Object.isExtensible(target)) for (const key of Object.keys(target)) setOwn(target, key, this.view(target[key]));
    return Reflect.preventExtensions(target);
  }

  #createView(object: object): object {
    if (targetOf(object) !== undefined || ArrayBuffer.isView(object) || object instanceof ArrayBuffer || isTemporal(object)) return object;
    if (!isBuiltIn(object)) return new Proxy(object as Data, this);
    // A proxy of a collection or date would not work with built-in functions, so the collection holds views instead.
    this.#views.set(object, object);
    if (object instanceof Map) this.#fillMapWithViews(object);
    else if (object instanceof Set) this.#fillSetWithViews(object);
    if (this.#refuseChange === undefined) (this.#builtIns ??= []).push(object);
    else disableMutators(object, this.#refuseChange, 'methods');
    return object;
  }

  #fillMapWithViews(map: Map<unknown, unknown>): void {
    const entries = [...map];
    const hasObjectKeys = entries.some(([key]) => isObject(key));
    if (hasObjectKeys) map.clear();
    for (const [key, item] of entries) if (hasObjectKeys || isObject(item)) Map.prototype.set.call(map, this.view(key), this.view(item));
  }

  #fillSetWithViews(set: Set<unknown>): void {
    const items = [...set];
    if (!items.some(isObject)) return;
    set.clear();
    for (const item of items) Set.prototype.add.call(set, this.view(item));
  }

  /** Returns true for a part of another state. */
  #isReadOnly(value: unknown): boolean {
    return isObject(value) && (((value as Data)[GUARD] ?? this) !== this || hasDisabledMutators(value));
  }

  #ownCopyOf(value: unknown): unknown {
    return this.#isReadOnly(value) ? copyWithoutViews(value, undefined, (this.#copies ??= new Map())).copy : value;
  }

  #copyReadOnlyItems(object: object): void {
    if (object instanceof Map) for (const [key, item] of object) object.set(key, this.#ownCopyOf(item));
    else if (object instanceof Set) for (const item of [...object]) object.delete(item) && object.add(this.#ownCopyOf(item));
    else for (const [key, item] of Object.entries(object)) if (this.#isReadOnly(item)) Reflect.set(object, key, this.#ownCopyOf(item));
  }

  /** Hides what the records in an assigned value inherit, as in `(this.state.counts[user] ??= {})[tag] = 1`, where no view is in between. */
  protectRecords(object: object, which: 'empty' | 'all' = this.isAsync ? 'empty' : 'all', seen = new Set<object>(), depth = 0): void {
    // The encoder refuses deeper data, and names its limit.
    if (depth > MAX_DEPTH || targetOf(object) !== undefined || seen.has(object) || this.#views.get(object) !== undefined) return;
    const prototype: unknown = Object.getPrototypeOf(object);
    if (!isCollection(object) && !Array.isArray(object) && !isPlainObject(object)) return;
    seen.add(object);
    checkSymbolKeys(object);
    let items = itemsOf(object);
    if (items.some((item) => this.#isReadOnly(item))) {
      this.#copyReadOnlyItems(object);
      items = itemsOf(object);
    }
    for (const item of items) if (isObject(item)) this.protectRecords(item, which, seen, depth + 1);
    if (prototype !== Object.prototype || (which === 'empty' && items.length > 0)) return;
    if (!Reflect.setPrototypeOf(object, MEMBERS.recordPrototype)) return;
    GUARDS.set(object, this);
    (this.#records ??= []).push(object);
  }
}
