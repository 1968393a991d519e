import { isObject, OwnedObject, rawOf } from './owned-object.js';

/*
 * From log format 11 on, no key leads from a value to an object of the program, such as `Object.prototype`. A record inherits only
 * `toString` and `hasOwnProperty`. These, and the methods of arrays, are stand-ins that can be called and nothing else.
 */

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** Throws for a key that was meant as data, but names an inherited method. */
export const refuseMethod = (): never => {
  throw new TypeError(
    'a key such as "toString" or "hasOwnProperty" names an inherited method, which was used as data. Keep arbitrary keys in a Map, or in Object.create(null)',
  );
};

const METHOD_MEMBERS: Record<string | symbol, unknown> = Object.create(null);
const METHOD_PROTOTYPE = new Proxy(METHOD_MEMBERS, { set: refuseMethod });
const STAND_INS = new WeakMap<object, Method>();

const seal = <Sealed extends object>(method: Sealed): Sealed => {
  for (const key of Reflect.ownKeys(method)) Reflect.deleteProperty(method, key);
  return Object.preventExtensions(Object.setPrototypeOf(method, METHOD_PROTOTYPE));
};

const standInFor = (method: Method): Method => {
  let standIn = STAND_INS.get(method);
  if (standIn !== undefined) return standIn;
  // Unlike a function expression, a method has no property `prototype`.
  ({ standIn } = {
    standIn(this: unknown, ...args: unknown[]): unknown {
      return Reflect.apply(method, this, args);
    },
  });
  STAND_INS.set(method, seal(standIn));
  return standIn;
};

export const isStandIn = (value: unknown): boolean => typeof value === 'function' && Object.getPrototypeOf(value) === METHOD_PROTOTYPE;

for (const name of ['call', 'apply', 'bind'] as const) METHOD_MEMBERS[name] = standInFor(Function.prototype[name] as Method);
METHOD_MEMBERS[Symbol.toPrimitive] = refuseMethod;

const RECORD_MEMBERS: Record<string, unknown> = Object.create(null, {
  toString: { value: standInFor(Object.prototype.toString), writable: true },
  hasOwnProperty: { value: standInFor(Object.prototype.hasOwnProperty as Method), writable: true },
});

/** Libraries copy an array with `new items.constructor(length)`. */
const ARRAY_CONSTRUCTOR = seal(Array.bind(undefined));

/** Returns what commands get for a key under which the record or array `raw` inherits `member`. */
export const inheritedMember = (raw: object, key: string, member: unknown): unknown => {
  if (!Array.isArray(raw)) return RECORD_MEMBERS[key];
  return key === '__proto__' ? undefined : key === 'constructor' ? ARRAY_CONSTRUCTOR : standInFor(member as Method);
};

/** The objects that have `GUARD` as their prototype, for the running command. */
let guarded: object[] | undefined;

/**
 * The prototype of the plain objects that the running command has stored. They get their proxies only when it ends, and the command may use
 * them before, as in `(value.carts[user] ??= {})[item] ??= 0`.
 */
export const GUARD: object = new Proxy(RECORD_MEMBERS, {
  has: () => false,
  set(_, key, value, receiver) {
    if (guarded !== undefined) guard(value, guarded);
    return Reflect.defineProperty(receiver, key, { value, writable: true, enumerable: true, configurable: true });
  },
});

/** Gives the plain objects in `root` the prototype `GUARD`, and adds them to `objects`, which must be passed to `unguard` later. */
export const guard = (root: unknown, objects: object[]): void => {
  guarded = objects;
  let collections: Set<object> | undefined;
  for (const pending = [root]; pending.length > 0; ) {
    const value = pending.pop();
    if (!isObject(value) || OwnedObject.has(rawOf(value) as object)) continue;
    if (Object.getPrototypeOf(value) === Object.prototype) {
      if (!Reflect.setPrototypeOf(value, GUARD)) continue;
      objects.push(value);
      // A getter must not run, because it may create objects endlessly.
      for (const key of Object.keys(value)) pending.push(Object.getOwnPropertyDescriptor(value, key)?.value);
    } else if ((Array.isArray(value) || value instanceof Map) && !collections?.has(value)) {
      (collections ??= new Set()).add(value);
      for (const item of value instanceof Map ? value.values() : Object.values(value)) if (isObject(item)) pending.push(item);
    }
  }
};

export const unguard = (objects: readonly object[]): void => {
  guarded = undefined;
  for (const object of objects) if (Object.getPrototypeOf(object) === GUARD) Reflect.setPrototypeOf(object, Object.prototype);
};
