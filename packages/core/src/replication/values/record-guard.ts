import { BuiltInAccess } from './built-in-access.js';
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

/** The argument of a command without `BuiltInAccess`, as below log format 12. */
export const NO_ACCESS = Symbol('no access');

/** The running command or read. Few need their access, so it is created on demand. */
export const runningCall: { argument: unknown; access: BuiltInAccess | undefined } = { argument: NO_ACCESS, access: undefined };

export const runningAccess = (): BuiltInAccess | undefined =>
  runningCall.argument === NO_ACCESS ? undefined : (runningCall.access ??= new BuiltInAccess(runningCall.argument));

/** Calls the code of a command or read with the access that `argument` allows. Throws if it has written to a built-in. */
export const runWithAccess = <State, Result>(argument: unknown, run: (state: State) => Result, state: State): Result => {
  const { argument: outerArgument, access: outerAccess } = runningCall;
  runningCall.argument = argument;
  runningCall.access = undefined;
  try {
    return run(state);
  } finally {
    const access = runningCall.access as BuiltInAccess | undefined;
    runningCall.argument = outerArgument;
    runningCall.access = outerAccess;
    if (access?.end()) refuseMethod();
  }
};

/** The members that the records and arrays of a value inherit, from log format 11 on. */
export const VALUE_MEMBERS = new InheritedMembers(refuseMethod, (_, value) => guarded && guard(value, guarded), runningAccess);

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
