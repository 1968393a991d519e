import type { BuiltInAccess } from './built-in-access.js';
import { InheritedMembers } from './inherited-members.js';
import { isObject, OwnedObject, rawOf } from './owned-object.js';

/** Throws for a key that was meant as data, but names an inherited method. */
export const refuseMethod = (): never => {
  throw new TypeError(
    'a key such as "constructor" or "toString" names an inherited method, which was used as data. Keep arbitrary keys in a Map, or in Object.create(null)',
  );
};

/** The objects that have `GUARD` as their prototype, for the running command. */
let guarded: object[] | undefined;

/** Holds the access of the running command or read. Commands have none below log format 12. */
export const runningCall: { access: BuiltInAccess | undefined } = { access: undefined };

/** The members that the records and arrays of a value inherit, from log format 11 on. */
export const VALUE_MEMBERS = new InheritedMembers(
  refuseMethod,
  (_, value) => guarded && guard(value, guarded),
  () => runningCall.access,
);

/** The prototype of the plain objects that the running command has stored. They get their proxies only when it ends. */
export const GUARD = VALUE_MEMBERS.recordPrototype;

/** Gives the plain objects in `root` the prototype `GUARD`, and adds them to `objects`, which must be passed to `unguard` later. */
export const guard = (root: unknown, objects: object[]): void => {
  guarded = objects;
  let collections: Set<object> | undefined;
  for (const pending = [root]; pending.length > 0;) {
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
